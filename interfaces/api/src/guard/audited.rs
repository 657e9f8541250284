//! Which requests go into the security log, and under which name.

use std::{net::IpAddr, sync::Arc};

use axum::{
    extract::Request,
    http::{Method, StatusCode, Uri, request::Parts},
};
use hubbub_app::state::App;
use hubbub_protocol::{ids::UserId, rest::SecurityEvent};
use parking_lot::Mutex;

/// Authentication routes. They are rate-limited by address, so refused attempts are logged too.
const AUTHENTICATIONS: [(&str, &str); 10] = [
    ("POST /v1/auth/login", "sign_in.password"),
    ("POST /v1/auth/register", "sign_in.registered"),
    ("POST /v1/claims/register", "sign_in.registered"),
    ("POST /v1/setup", "sign_in.set_up"),
    ("POST /v1/auth/passkeys/sign-in", "sign_in.passkey"),
    ("GET /v1/auth/oidc/{provider}/callback", "sign_in.provider"),
    ("POST /v1/auth/second-factor", "sign_in.second_factor"),
    ("POST /v1/auth/password", "password.replaced"),
    ("POST /v1/auth/reset", "password.reset_by_mail"),
    ("POST /v1/auth/confirm", "password.confirmed"),
];

/// Changes, logged when they succeed. Whatever takes access away belongs here: the log is how a node notices that a
/// failover has undone it.
const CHANGES: &[(&str, &str)] = &[
    ("POST /v1/auth/logout", "sign_out"),
    ("DELETE /v1/auth/sessions", "sign_out.others"),
    ("DELETE /v1/auth/sessions/{id}", "sign_out.device"),
    ("POST /v1/auth/totp/confirm", "totp.added"),
    ("POST /v1/auth/totp/disable", "totp.removed"),
    ("POST /v1/auth/recovery-codes", "recovery_codes.replaced"),
    ("POST /v1/auth/passkeys", "passkey.added"),
    ("DELETE /v1/auth/passkeys/{id}", "passkey.removed"),
    ("DELETE /v1/auth/identities/{id}", "identity.unlinked"),
    ("POST /v1/mail/confirm", "address.confirmed"),
    ("POST /v1/auth/tokens", "token.created"),
    ("DELETE /v1/auth/tokens/{id}", "token.revoked"),
    ("POST /v1/users/@me/erase", "account.erased"),
    ("POST /v1/admin/users", "account.created"),
    ("POST /v1/admin/users/{id}/token", "token.created"),
    ("POST /v1/admin/tokens/{id}/revoke", "token.revoked"),
    ("POST /v1/admin/users/{id}/disable", "account.disabled"),
    ("POST /v1/admin/users/{id}/enable", "account.enabled"),
    ("POST /v1/admin/users/{id}/promote", "account.promoted"),
    ("POST /v1/admin/users/{id}/demote", "account.demoted"),
    ("POST /v1/admin/users/{id}/erase", "account.erased"),
    ("POST /v1/admin/users/{id}/reset-password", "password.reset"),
    ("POST /v1/admin/users/{id}/reset-factors", "factors.reset"),
    ("POST /v1/admin/jobs/{id}/cancel", "job.cancelled"),
    ("POST /v1/admin/drills", "drill.started"),
    ("POST /v1/admin/keys/rotate", "keys.rotated"),
    ("POST /v1/admin/join-tokens", "join_token.created"),
    ("POST /v1/admin/join-tokens/{id}/drop", "join_token.revoked"),
    ("POST /v1/admin/cluster/nodes/{n}/remove", "node.removed"),
    ("POST /v1/admin/cluster/nodes/{n}/dismiss", "node.dismissed"),
    ("PUT /v1/admin/communities/{c}/owner", "owner.changed"),
    ("PUT /v1/communities/{c}/owner", "owner.changed"),
    ("POST /v1/communities/{c}/roles", "role.created"),
    ("PATCH /v1/communities/{c}/roles/{role}", "role.changed"),
    ("DELETE /v1/communities/{c}/roles/{role}", "role.deleted"),
    ("PUT /v1/communities/{c}/members/{user}/roles/{role}", "role.given"),
    ("DELETE /v1/communities/{c}/members/{user}/roles/{role}", "role.taken"),
    ("PUT /v1/communities/{c}/members/{user}/permissions", "permissions.changed"),
    ("PUT /v1/communities/{c}/bans/{user}", "member.banned"),
    ("DELETE /v1/communities/{c}/bans/{user}", "member.unbanned"),
    ("PUT /v1/rooms/{r}/overwrites/{subject}", "overwrite.changed"),
    ("DELETE /v1/rooms/{r}/overwrites/{subject}", "overwrite.changed"),
    ("POST /v1/rooms/{r}/overwrites/copy", "overwrite.changed"),
    ("PUT /v1/communities/{c}/categories/{name}/overwrites/{subject}", "overwrite.changed"),
    ("DELETE /v1/communities/{c}/categories/{name}/overwrites/{subject}", "overwrite.changed"),
    ("POST /v1/communities/{c}/bots", "token.created"),
    ("POST /v1/communities/{c}/bots/{u}/token", "token.created"),
    ("DELETE /v1/communities/{c}/bots/{u}", "bot.removed"),
    ("DELETE /v1/communities/{c}/invites/{code}", "invite.revoked"),
    ("POST /v1/communities/{c}/webhooks", "webhook.created"),
    ("PATCH /v1/communities/{c}/webhooks/{id}", "webhook.changed"),
    ("DELETE /v1/communities/{c}/webhooks/{id}", "webhook.deleted"),
    ("PUT /v1/communities/{c}/commands/{name}", "command.changed"),
    ("DELETE /v1/communities/{c}/commands/{name}", "command.deleted"),
    ("PATCH /v1/communities/{c}", "community.changed"),
    ("DELETE /v1/communities/{c}", "community.deleted"),
    ("PUT /v1/communities/{c}/file-rules", "community.changed"),
    ("PUT /v1/communities/{c}/welcome", "community.changed"),
    ("PATCH /v1/rooms/{r}", "room.changed"),
    ("DELETE /v1/rooms/{r}", "room.deleted"),
    ("DELETE /v1/rooms/{r}/members/{user}", "member.removed"),
    ("DELETE /v1/communities/{c}/members/{user}", "member.removed"),
    ("POST /v1/communities/{c}/member-actions", "members.moderated"),
    ("PUT /v1/communities/{c}/timeouts/{user}", "timeout.set"),
    ("DELETE /v1/communities/{c}/timeouts/{user}", "timeout.ended"),
    ("PUT /v1/communities/{c}/raid-mode", "raid_mode.set"),
    ("DELETE /v1/communities/{c}/raid-mode", "raid_mode.ended"),
    ("POST /v1/communities/{c}/automod", "automod.changed"),
    ("PUT /v1/communities/{c}/automod/{id}", "automod.changed"),
    ("DELETE /v1/communities/{c}/automod/{id}", "automod.changed"),
    ("POST /v1/claims", "person.claimed"),
    ("PUT /v1/communities/{c}/people/{u}/claim", "person.claimed"),
    ("DELETE /v1/communities/{c}/people/{u}/claim", "person.unclaimed"),
    ("POST /v1/communities/{c}/people/{u}/remove", "person.removed"),
    ("POST /v1/admin/communities/{c}/people/{u}/claim", "person.claimed"),
    ("POST /v1/admin/communities/{c}/people/{u}/unclaim", "person.unclaimed"),
    ("POST /v1/admin/communities/{c}/people/{u}/remove", "person.removed"),
    ("POST /v1/admin/files/{id}/remove", "file.removed"),
    ("PUT /v1/users/@me/blocks/{user}", "block.added"),
];

/// Actions whose path ends in something secret or private, which is left out.
const WITHHELD: [&str; 2] = ["invite.revoked", "block.added"];

/// All audited routes.
#[cfg(feature = "testing")]
pub fn routes() -> impl Iterator<Item = &'static str> {
    AUTHENTICATIONS.iter().chain(CHANGES).map(|(route, _)| *route)
}

/// Audit details that extractors and the handler fill in.
#[derive(Debug, Clone, Copy, Default)]
pub(crate) struct Notes {
    /// The account that it concerns.
    pub(crate) user: Option<UserId>,
    /// Whether it has a valid token.
    pub(crate) is_signed_in: bool,
    /// Its name in the log, if that does not follow from its route.
    pub(crate) action: Option<&'static str>,
    /// Whether it was refused although its status does not say so.
    pub(crate) is_refused: bool,
}

/// The notes of one request.
#[derive(Debug, Clone, Default)]
pub(crate) struct NoteSlot(Arc<Mutex<Notes>>);

/// Changes the notes of a request.
pub(crate) fn note(parts: &Parts, change: impl FnOnce(&mut Notes)) {
    if let Some(NoteSlot(notes)) = parts.extensions.get() {
        change(&mut notes.lock());
    }
}

/// The audit state of one request.
#[derive(Debug)]
pub(crate) struct Audit {
    notes: NoteSlot,
    /// The action's name, and whether the route is in [`AUTHENTICATIONS`].
    listed: Option<(&'static str, bool)>,
    method: Method,
    uri: Uri,
    address: Option<IpAddr>,
}

impl Audit {
    pub(crate) fn begin(request: &mut Request, route: &str, address: Option<IpAddr>) -> Self {
        let (notes, method, uri) = (NoteSlot::default(), request.method().clone(), request.uri().clone());
        request.extensions_mut().insert(notes.clone());
        let is_it = |(known, _): &&(&str, &str)| {
            known.strip_suffix(route).and_then(|rest| rest.strip_suffix(' ')) == Some(method.as_str())
        };
        let listed = AUTHENTICATIONS
            .iter()
            .find(is_it)
            .map(|one| (one.1, true))
            .or_else(|| CHANGES.iter().find(is_it).map(|one| (one.1, false)));
        Self { notes, listed, method, uri, address }
    }

    /// Whether the request must run to its end, so that a client cannot stay out of the log by disconnecting.
    pub(crate) const fn is_listed(&self) -> bool {
        self.listed.is_some()
    }

    /// Logs the request if it belongs there. Returns whether it had a valid token.
    pub(crate) async fn end(self, app: &App, status: StatusCode) -> bool {
        let notes = *self.notes.0.lock();
        let refused = notes.is_refused || matches!(status.as_u16(), 401 | 403 | 404);
        let is_logged = if refused {
            self.listed.is_some_and(|(_, is_authentication)| is_authentication)
        } else {
            status.as_u16() < 400
        };
        if let Some(action) = notes.action.or(self.listed.map(|(action, _)| action)).filter(|_| is_logged) {
            let path = match self.uri.path().rsplit_once('/') {
                Some((start, _)) if WITHHELD.contains(&action) => start,
                _ => self.uri.path(),
            };
            let event = app.auth.log().event(action, notes.user, &format!("{} {path}", self.method));
            let address = self.address.map(|address| address.to_canonical().to_string());
            Box::pin(app.auth.log().record(SecurityEvent { refused, address, ..event })).await;
        }
        notes.is_signed_in
    }
}
