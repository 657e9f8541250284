//! Reads the cluster's members and prints them as a table.

use hubbub_api::admin::nodes::{ClusterView, MemberView};
use hubbub_base::{failure::Failure, output};
use hubbub_protocol::ids::NodeId;

use crate::admin_link::AdminLink;

pub(super) async fn view(link: &AdminLink) -> Result<ClusterView, Failure> {
    link.get("/v1/admin/cluster").await
}

pub(super) fn row(member: &MemberView, leader: Option<NodeId>) -> Vec<String> {
    let part = match (leader == Some(member.node), member.votes) {
        (true, _) => "leader",
        (_, true) => "voter",
        _ if member.stands_by => "standby",
        _ => "",
    };
    let trouble = match (&member.fault, member.storage_ok) {
        (Some(fault), _) => fault.clone(),
        (None, Some(false)) => "cannot write to the store".to_owned(),
        _ => String::new(),
    };
    let shards = member.shards.to_string();
    let text = |text: &str| text.to_owned();
    vec![
        member.node.to_string(),
        text(&member.name),
        text(&member.state),
        text(part),
        shards,
        text(&member.zone),
        member.addresses.join(" "),
        trouble,
    ]
}

const HEADS: [&str; 8] = ["NODE", "NAME", "STATE", "ROLE", "SHARDS", "ZONE", "ADDRESS", "PROBLEM"];

pub(super) fn table(view: &ClusterView) -> String {
    let mut rows: Vec<_> = view.members.iter().map(|member| row(member, view.leader)).collect();
    for gone in view.vanished.iter().flatten() {
        let number = gone.node.to_string();
        let cells: [&str; 8] =
            [&number, &gone.name, "vanished", "", "0", "", &gone.address, "start, replace or dismiss it"];
        rows.push(cells.map(str::to_owned).to_vec());
    }
    output::table(&HEADS, &rows)
}
