//! Finds a member by name or number.

use std::fmt;

use hubbub_api::admin::nodes::{ClusterView, MemberView};
use hubbub_base::failure::Failure;
use hubbub_protocol::ids::NodeId;

/// Maximum number of names listed in a message.
const NAMED_MAX: usize = 20;

/// A member, as the user referred to it.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(super) struct MemberName {
    /// Its number.
    pub(super) node: NodeId,
    name: String,
}

impl fmt::Display for MemberName {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "node {} `{}`", self.node, self.name)
    }
}

impl From<&MemberView> for MemberName {
    fn from(member: &MemberView) -> Self {
        Self { node: member.node, name: member.name.clone() }
    }
}

/// Finds a member by name, or else by number, which clients see prefixed with `n`.
///
/// # Errors
/// [`Failure::Usage`] if `text` is one member's name and another's number, [`Failure::NotFound`] if it is neither;
/// both list the members.
pub(super) fn member(view: &ClusterView, text: &str) -> Result<MemberName, Failure> {
    let text = text.trim();
    let same = |member: &&MemberView| member.name == text;
    let by_name = view.members.iter().find(same).or_else(|| {
        let mut alike = view.members.iter().filter(|member| member.name.eq_ignore_ascii_case(text));
        alike.next().filter(|_| alike.next().is_none())
    });
    let numbered = |text: &str| {
        let number: u64 = text.parse().ok()?;
        view.members.iter().find(|member| member.node == NodeId(number))
    };
    match (by_name, numbered(text)) {
        (Some(named), Some(numbered)) if named.node != numbered.node => Err(Failure::Usage(format!(
            "`{text}` is both the name of node {} and the number of {}: specify the first by its number, or the \
             second by its name",
            named.node,
            MemberName::from(numbered)
        ))),
        (Some(found), _) | (None, Some(found)) => Ok(found.into()),
        (None, None) => match text.strip_prefix(['n', 'N']).and_then(numbered) {
            Some(found) => Ok(found.into()),
            None => Err(Failure::NotFound(format!(
                "there is no node `{text}`; the members are {}",
                describe_members(view)
            ))),
        },
    }
}

/// Finds a vanished node by number or name.
///
/// # Errors
/// [`Failure::NotFound`]; [`Failure::Failed`] if the node has not listed them.
pub(super) fn vanished(view: &ClusterView, text: &str) -> Result<MemberName, Failure> {
    let unknown = || Failure::Failed("the node cannot list vanished nodes now: see `hubbub doctor`".to_owned());
    let (nodes, text) = (view.vanished.as_ref().ok_or_else(unknown)?, text.trim());
    let by_number = nodes.iter().find(|gone| gone.node.to_string() == text);
    let found = by_number.or_else(|| nodes.iter().find(|gone| gone.name.eq_ignore_ascii_case(text)));
    found.map(|gone| MemberName { node: gone.node, name: gone.name.clone() }).ok_or_else(|| {
        Failure::NotFound(format!(
            "`hubbub node list` shows no vanished node `{text}`; for a member, use `hubbub node remove`"
        ))
    })
}

fn describe_members(view: &ClusterView) -> String {
    let mut names: Vec<String> = view.members.iter().map(|member| MemberName::from(member).to_string()).collect();
    let more = names.len().saturating_sub(NAMED_MAX);
    names.truncate(NAMED_MAX);
    if more > 0 {
        names.push(format!("{more} more (`hubbub node list`)"));
    }
    names.join(", ")
}

#[cfg(test)]
mod tests {
    use hubbub_api::testing::cluster_view;

    use super::*;

    /// The number of the node that `text` refers to among these, or the exit code and error message.
    fn found(names: [&str; 3], text: &str) -> Result<u64, (u8, String)> {
        let mut view = cluster_view();
        for (member, name) in view.members.iter_mut().zip(names) {
            name.clone_into(&mut member.name);
        }
        member(&view, text).map(|found| found.node.0).map_err(|failure| (failure.exit_code(), failure.to_string()))
    }

    #[test]
    fn node_is_found_by_name_or_number() {
        let names = ["berlin", "paris", "n1"];
        for (text, node) in [("berlin", 1), ("Paris", 2), ("2", 2), ("n2", 2), ("n1", 3), ("3", 3), (" 3", 3)] {
            assert_eq!(found(names, text), Ok(node), "{text}");
        }
        let (exit, message) = found(names, "rome").expect_err("nobody's");
        assert_eq!(
            (exit, message.as_str()),
            (5, "there is no node `rome`; the members are node 1 `berlin`, node 2 `paris`, node 3 `n1`")
        );
    }

    #[test]
    fn ambiguous_node_name_lists_both() {
        let (exit, message) = found(["2", "paris", "rome"], "2").expect_err("two");
        assert_eq!(exit, 2);
        assert!(message.contains("node 1") && message.contains("node 2 `paris`"), "{message}");
        assert_eq!(found(["berlin", "Berlin", "rome"], "Berlin"), Ok(2));
        assert_eq!(found(["berlin", "Berlin", "rome"], "BERLIN").expect_err("two").0, 5);
    }
}
