//! Decides join requests on the leader, whichever member the joiner connected to.

use std::{fmt, sync::Arc, time::Duration};

use hubbub_protocol::{
    ids::NodeId,
    peer::{Class, Envelope, PeerBus, PeerMessage, Stream},
    ports::Clock,
};
use rustls::pki_types::CertificateSigningRequestDer;
use time::OffsetDateTime;

use super::{
    answer::{JoinRefusal, JoinReply, RenewalReply, TokenFacts, TokensReply, Welcome},
    control_plane::ControlPlane,
    limits::{MEMBERS_LISTED_MAX, SERVICE_TIMEOUT},
    proof,
    request::{Application, ForwardedRequest, RenewalRequest, TokensRequest},
    sealing::SealingKey,
    token::{JoinToken, pin_of},
};
use crate::{
    control::{Answer, Command, Control, MemberState, NewMember, Refusal, Role, Token, TokenId, ca_facts::CaFacts},
    identity::{Authority, requested_key},
};

/// The stream of all requests to the leader.
const STREAM: Stream = Stream { class: Class::Control, number: 0 };

/// What a join service needs.
#[derive(Debug)]
pub struct JoinServiceParts {
    pub control_plane: Arc<dyn ControlPlane>,
    /// How to reach the leader.
    pub bus: Arc<dyn PeerBus>,
    /// The key that unseals the authority's key; only on nodes eligible to vote.
    pub sealing: Option<SealingKey>,
    pub clock: Arc<dyn Clock>,
}

/// Decides on joins if this member is the leader; otherwise forwards requests to the leader.
pub struct JoinService(JoinServiceParts);

impl fmt::Debug for JoinService {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "JoinService(node {})", self.0.bus.this_node())
    }
}

/// The state that a join request is checked against.
struct JoinContext {
    token: Option<Token>,
    /// The joiner's role, when it is a member already: this is a retry.
    known: Option<Role>,
    cluster: u128,
    shard_bits: u8,
    version: u32,
    ca: CaFacts,
    members: Vec<(NodeId, Vec<String>)>,
}

impl JoinService {
    #[must_use]
    pub fn new(parts: JoinServiceParts) -> Arc<Self> {
        Arc::new(Self(parts))
    }

    pub(super) fn map_version(&self) -> u64 {
        self.0.control_plane.map_version()
    }

    pub(super) fn roots(&self) -> Vec<Vec<u8>> {
        self.0.control_plane.roots()
    }

    fn now(&self) -> u64 {
        u64::try_from(self.0.clock.now().0).unwrap_or(0)
    }

    pub(super) fn time(&self) -> OffsetDateTime {
        let seconds = i64::try_from(self.now() / 1_000).unwrap_or(0);
        OffsetDateTime::from_unix_timestamp(seconds).unwrap_or(OffsetDateTime::UNIX_EPOCH)
    }

    /// Lets the leader decide on `forwarded`.
    pub(super) async fn admit(&self, forwarded: ForwardedRequest) -> Result<Welcome, JoinRefusal> {
        match self.remote_leader()? {
            None => self.decide(&forwarded).await,
            Some(leader) => self.request::<_, JoinReply>(leader, &forwarded).await?.0,
        }
    }

    /// Asks the leader to sign this member's key again.
    ///
    /// # Errors
    /// [`JoinRefusal`].
    pub async fn renew(&self, request: &CertificateSigningRequestDer<'_>) -> Result<Vec<u8>, JoinRefusal> {
        match self.remote_leader()? {
            None => self.renew_certificate(self.0.bus.this_node(), request).await,
            Some(leader) => {
                self.request::<_, RenewalReply>(leader, &RenewalRequest { request: request.to_vec() }).await?.0
            }
        }
    }

    /// The cluster's stored tokens, including those that are no longer usable.
    ///
    /// # Errors
    /// [`JoinRefusal::NoLeader`].
    pub async fn tokens(&self) -> Result<Vec<TokenFacts>, JoinRefusal> {
        match self.remote_leader()? {
            None => self.list_tokens().await,
            Some(leader) => self.request::<_, TokensReply>(leader, &TokensRequest).await?.0,
        }
    }

    /// Creates a token for `uses` nodes with at most `role`, valid for `ttl` from now. This is the only time its
    /// text is revealed.
    ///
    /// # Errors
    /// [`JoinRefusal`].
    pub async fn create_token(&self, role: Role, uses: u32, ttl: Duration) -> Result<JoinToken, JoinRefusal> {
        let root = self.roots().pop().ok_or(JoinRefusal::NoLeader)?;
        let pin = pin_of(&root.into()).ok_or_else(|| JoinRefusal::CannotSign("its root cannot be read".into()))?;
        let (made, now_ms) = (JoinToken::new(pin), self.now());
        let ttl_ms = u64::try_from(ttl.as_millis()).unwrap_or(u64::MAX);
        let token = Token {
            secret_sha256: made.secret_sha256(),
            role,
            uses_left: uses,
            expires_ms: now_ms.saturating_add(ttl_ms),
        };
        self.propose(Command::CreateToken { id: made.id(), token, now_ms }).await?;
        Ok(made)
    }

    /// Revokes a token.
    ///
    /// # Errors
    /// [`JoinRefusal::Token`] when it does not exist, and [`JoinRefusal::NoLeader`].
    pub async fn drop_token(&self, id: TokenId) -> Result<(), JoinRefusal> {
        self.propose(Command::DropToken { id }).await
    }

    async fn propose(&self, command: Command) -> Result<(), JoinRefusal> {
        match self.0.control_plane.propose(command).await {
            Ok(Answer::Refused(Refusal::TokenRefused)) => Err(JoinRefusal::Token),
            Ok(Answer::Refused(refusal)) => Err(JoinRefusal::Rule(refusal)),
            Ok(_) => Ok(()),
            Err(_) => Err(JoinRefusal::NoLeader),
        }
    }

    /// The leader, if it is another node.
    fn remote_leader(&self) -> Result<Option<NodeId>, JoinRefusal> {
        let leader = self.0.control_plane.leader().ok_or(JoinRefusal::NoLeader)?;
        Ok((leader != self.0.bus.this_node()).then_some(leader))
    }

    async fn request<Q: PeerMessage, A: PeerMessage>(
        &self,
        leader: NodeId,
        question: &Q,
    ) -> Result<A, JoinRefusal> {
        let envelope = Envelope::pack(self.map_version(), question).map_err(|_| JoinRefusal::NoLeader)?;
        let answer = self.0.bus.request(leader, STREAM, envelope, SERVICE_TIMEOUT).await;
        answer.map_err(|_| JoinRefusal::NoLeader)?.open().map_err(|_| JoinRefusal::NoLeader)
    }

    /// Decides on a join request; on the leader.
    pub(super) async fn decide(&self, forwarded: &ForwardedRequest) -> Result<Welcome, JoinRefusal> {
        let bytes = &forwarded.join_request.application;
        let application =
            Application::from_bytes(bytes).ok_or_else(|| JoinRefusal::Invalid("application".into()))?;
        if !self.0.control_plane.confirm().await {
            return Err(JoinRefusal::NoLeader);
        }
        let context = self.context_of(&application).ok_or(JoinRefusal::NoLeader)?;
        let (role, secret) = self.check_token(&context, forwarded)?;
        let request = CertificateSigningRequestDer::from(application.request);
        let key = requested_key(&request).map_err(|_| JoinRefusal::Invalid("certificate request".into()))?;
        let about = NewMember { role, ..application.about };
        if key != about.key_sha256 {
            return Err(JoinRefusal::Invalid("key".into()));
        }
        if !about.versions.holds(context.version) {
            return Err(JoinRefusal::Version { theirs: about.versions, cluster: context.version });
        }
        // Before the join is proposed: a node without a certificate must not become a member.
        let authority = self.authority(&context)?;
        let (name, versions) = (about.name.clone(), about.versions);
        let join = Command::Join { token: application.token, node: about, now_ms: self.now() };
        let (node, election_slot) = match self.0.control_plane.propose(join).await {
            Ok(Answer::Joined { node, election_slot }) => (node, election_slot),
            Ok(Answer::Refused(refusal)) => return Err(JoinRefusal::of(refusal, &name, versions)),
            Ok(_) | Err(_) => return Err(JoinRefusal::NoLeader),
        };
        let certificate = self.sign(&authority, node, &request)?;
        let mut id_slot = None;
        self.0.control_plane.read(&mut |control| id_slot = control.members.get(&node).map(|member| member.id_slot));
        // The join was applied on this node before its answer was returned.
        let id_slot = id_slot.ok_or(JoinRefusal::NoLeader)?;
        let sealing = self.0.sealing.as_ref().filter(|_| role == Role::Voter);
        tracing::info!(node.id = %node, "node {node} (`{name}`) joined as a {role:?}");
        Ok(Welcome {
            node,
            election_slot,
            id_slot,
            role,
            certificate,
            roots: context.ca.roots,
            members: context.members,
            shard_bits: context.shard_bits,
            cluster: context.cluster,
            wrapped_sealing_key: sealing.map(|key| key.wrap(&secret, &proof::digest(bytes))),
        })
    }

    /// The role and secret of the token, if the proof is right. Does the same work for an unknown token as for a wrong proof.
    fn check_token(
        &self,
        context: &JoinContext,
        forwarded: &ForwardedRequest,
    ) -> Result<(Role, [u8; 32]), JoinRefusal> {
        let join_request = &forwarded.join_request;
        let secret = context.token.as_ref().map_or([0; 32], |token| token.secret_sha256);
        let holds = proof::holds(&secret, &forwarded.channel, &join_request.application, &join_request.proof);
        let token = context.token.as_ref().filter(|_| holds).ok_or(JoinRefusal::Token)?;
        match context.known {
            Some(role) => Ok((role.min(token.role), secret)),
            None if token.admits(self.now()) => Ok((token.role, secret)),
            None => Err(JoinRefusal::Token),
        }
    }

    fn context_of(&self, application: &Application) -> Option<JoinContext> {
        let mut context = None;
        self.0.control_plane.read(&mut |control| {
            context = control.is_bootstrapped().then(|| JoinContext::of(control, application));
        });
        context
    }

    fn authority(&self, context: &JoinContext) -> Result<Authority, JoinRefusal> {
        let cannot = |why: String| JoinRefusal::CannotSign(why);
        let sealing = self.0.sealing.as_ref().ok_or_else(|| cannot("it has none".into()))?;
        sealing.open_authority(context.cluster, &context.ca).map_err(|error| cannot(error.to_string()))
    }

    fn sign(
        &self,
        authority: &Authority,
        node: NodeId,
        request: &CertificateSigningRequestDer<'_>,
    ) -> Result<Vec<u8>, JoinRefusal> {
        let signed = authority.sign_request(node, request, self.time());
        Ok(signed.map_err(|error| JoinRefusal::CannotSign(error.to_string()))?.to_vec())
    }

    /// Renews the certificate of member `node`, on the leader, and only for the key that it joined with.
    pub(super) async fn renew_certificate(
        &self,
        node: NodeId,
        request: &CertificateSigningRequestDer<'_>,
    ) -> Result<Vec<u8>, JoinRefusal> {
        if !self.0.control_plane.confirm().await {
            return Err(JoinRefusal::NoLeader);
        }
        self.sign_member_key(node, request)
    }

    /// Signs the key of member `node`, based on this node's state.
    fn sign_member_key(
        &self,
        node: NodeId,
        request: &CertificateSigningRequestDer<'_>,
    ) -> Result<Vec<u8>, JoinRefusal> {
        let mut found = None;
        self.0.control_plane.read(&mut |control| {
            let key = control.members.get(&node).map(|member| member.about.key_sha256);
            found = key.map(|key| (key, control.cluster, control.ca.clone()));
        });
        let (key, cluster, ca) = found.ok_or(JoinRefusal::Rule(Refusal::NoSuchNode(node)))?;
        if requested_key(request).ok() != Some(key) {
            return Err(JoinRefusal::OtherKey);
        }
        let sealing = self.0.sealing.as_ref().ok_or_else(|| JoinRefusal::CannotSign("it has none".into()))?;
        let authority = sealing.open_authority(cluster, &ca);
        self.sign(&authority.map_err(|error| JoinRefusal::CannotSign(error.to_string()))?, node, request)
    }

    /// Renews this member's own certificate from local state, without the leader: once the certificate has expired,
    /// no leader accepts a connection to request one. This needs the key that unseals the authority's key, which
    /// only nodes eligible to vote have. A node that was removed in the meantime is still refused by its number.
    ///
    /// # Errors
    /// [`JoinRefusal`].
    pub fn sign_locally(&self, request: &CertificateSigningRequestDer<'_>) -> Result<Vec<u8>, JoinRefusal> {
        self.sign_member_key(self.0.bus.this_node(), request)
    }

    pub(super) async fn list_tokens(&self) -> Result<Vec<TokenFacts>, JoinRefusal> {
        if !self.0.control_plane.confirm().await {
            return Err(JoinRefusal::NoLeader);
        }
        let mut tokens = Vec::new();
        self.0.control_plane.read(&mut |control| {
            tokens = control.tokens.iter().map(|(id, token)| TokenFacts::of(*id, token)).collect();
        });
        Ok(tokens)
    }
}

impl JoinContext {
    fn of(control: &Control, application: &Application) -> Self {
        let about = &application.about;
        let known = control
            .members
            .values()
            .find(|member| member.about.key_sha256 == about.key_sha256 && member.about.data_dir == about.data_dir);
        let mut members: Vec<_> = control.members.iter().collect();
        members.sort_by_key(|(node, member)| (member.state != MemberState::Up, **node));
        let members = members.into_iter().take(MEMBERS_LISTED_MAX);
        Self {
            token: control.tokens.get(&application.token).cloned(),
            known: known.map(|member| member.about.role),
            cluster: control.cluster,
            shard_bits: control.shard_bits,
            version: control.active_version,
            ca: control.ca.clone(),
            members: members.map(|(node, member)| (*node, member.about.addresses.clone())).collect(),
        }
    }
}
