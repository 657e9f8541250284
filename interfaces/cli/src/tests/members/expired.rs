//! Members that were offline until after their certificates expired.

use hubbub_cluster::identity::validity;

use super::*;

/// Installs a certificate that expired yesterday, as on a node that was offline for eight days.
fn was_off(node: &TestNode, founder: &Member) {
    let member = member_of(node);
    let (cluster, ca) = founder.cluster.facts(|control| (control.cluster, control.ca.clone()));
    let sealing = founder.membership.sealing.as_ref().expect("a founder may vote");
    let authority = sealing.open_authority(cluster, &ca).expect("it is the cluster's");
    let (request, then) = (member.key().expect("its own").request(), OffsetDateTime::now_utc() - DAY * 8);
    let old = authority.sign_request(member.node, &request.expect("a request"), then).expect("signed");
    member.certificate_writer()(&old).expect("kept");
    assert!(member_of(node).expired_at(OffsetDateTime::now_utc()).is_some(), "it has ended");
}

const DAY: Duration = Duration::from_hours(24);

#[tokio::test(flavor = "multi_thread")]
async fn expired_node_must_rejoin_and_keeps_its_number() {
    let ada = TestNode::member();
    let bob = ada.same_database();
    ada.run(&["init", "--name", "ada"]).await.expect("an empty database");
    let first = ada.serve().await;
    let token = first.join_service.create_token(Role::Worker, 2, TIMEOUT).await.expect("it leads");
    bob.join(&token, &ada, "bob").await.expect("admitted");
    let number = member_of(&bob).node;
    let again = bob.join(&token, &ada, "bob").await.expect_err("its certificate is good");
    assert!(again.to_string().contains("is that of a member (node"), "{again}");
    was_off(&bob, &first);

    let data = DataDir::lock(&bob.data()).expect("the lock is free");
    let membership = Membership::load(&data).expect("whole").expect("a member's");
    let ended = membership.expired_at(OffsetDateTime::now_utc()).expect("it has ended").date();
    let refused = Member::start(membership, &bob.config(), Arc::new(SystemClock)).await;
    let refused = refused.expect_err("no member lets it in");
    let sentence = format!(
        "this node's certificate ended on {ended}, and no member lets it in: if this machine's clock is right, make a \
         token with `hubbub token create` on a member, and run `hubbub join` with it over this --data-dir; node \
         {number} keeps its number"
    );
    assert_eq!((refused.exit_code(), refused.to_string()), (4, sentence));
    drop(data);

    bob.change_port();
    bob.join(&token, &ada, "ignored").await.expect("the suggested remedy works");
    let second = bob.serve().await;
    assert_eq!((second.membership.node, second.membership.name.as_str()), (number, "bob"));
    let uses = first.join_service.tokens().await.expect("it leads").into_iter().find(|text| text.id == token.id());
    assert_eq!(uses.map(|text| text.uses_left), Some(1), "it was let in once");
    for member in [first, second] {
        member.close().await;
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn expired_voter_signs_own_certificate() {
    let ada = TestNode::member();
    ada.run(&["init"]).await.expect("an empty database");
    let first = ada.serve().await;
    was_off(&ada, &first);
    first.close().await;
    drop(first);
    ada.change_port();
    let again = ada.serve().await;
    let (_, end) = validity(&shown_by(&ada)).expect("a certificate");
    assert!(end > OffsetDateTime::now_utc() + DAY * 6, "it is good for a week: {end}");
    again.close().await;
}

/// The certificate in a running node's directory.
fn shown_by(node: &TestNode) -> rustls::pki_types::CertificateDer<'static> {
    membership::certificates(&node.data()).0.expect("a certificate")
}
