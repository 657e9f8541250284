//! Accounts: signing in, second factors, tokens, profiles and personal data.

pub mod auth;
pub mod claims;
pub mod factors;
pub mod mail;
pub mod oidc;
pub mod personal_data;
pub(crate) mod signing_in;
pub mod tokens;
pub mod users;
pub mod well_known;

use crate::routing::Routes;

pub(crate) fn routes() -> Routes {
    Routes::default()
        .merge(auth::routes())
        .merge(claims::routes())
        .merge(factors::routes())
        .merge(mail::routes())
        .merge(oidc::routes())
        .merge(personal_data::routes())
        .merge(tokens::routes())
        .merge(users::routes())
        .merge(well_known::routes())
}
