//! Claims and erasures as statements.

use hubbub_protocol::ids::UserId;
use serde_json::json;

use super::statement::Statement;
use crate::claims::Claim;

const FORGET_OFFERS: [&str; 2] =
    ["DELETE FROM claim_link WHERE person = $1", "DELETE FROM claim_request WHERE person = $1"];

fn each<const N: usize>(texts: [&'static str; N], user: UserId) -> impl Iterator<Item = Statement> {
    texts.into_iter().map(move |sql| Statement::of(sql).bind(user.to_sql()))
}

pub(super) fn put_claim(claim: &Claim) -> Vec<Statement> {
    let (person, user) = (claim.person.user, claim.user.to_sql());
    let sql = "INSERT INTO claim (person, community_id, user_id, body) VALUES ($1, $2, $3, $4) \
               ON CONFLICT (person) DO UPDATE SET user_id = excluded.user_id, body = excluded.body";
    let put = Statement::of(sql).bind(person.to_sql()).bind(claim.person.community.to_sql()).bind(user);
    let mark =
        Statement::of("UPDATE user_account SET claimed_by = $2 WHERE id = $1").bind(person.to_sql()).bind(user);
    each(FORGET_OFFERS, person).chain([put.bind(json!(claim).to_string().as_str()), mark]).collect()
}

pub(super) fn delete_claim(person: UserId) -> Vec<Statement> {
    let texts = ["DELETE FROM claim WHERE person = $1", "UPDATE user_account SET claimed_by = NULL WHERE id = $1"];
    each(FORGET_OFFERS, person).chain(each(texts, person)).collect()
}

pub(super) fn erase_user(user: UserId) -> Vec<Statement> {
    let texts = [
        "DELETE FROM user_password WHERE user_id = $1",
        "DELETE FROM credential WHERE user_id = $1",
        "DELETE FROM mail_address WHERE user_id = $1",
        "DELETE FROM job WHERE user_id = $1",
        "DELETE FROM session WHERE user_id = $1",
        "DELETE FROM resume_state WHERE user_id = $1",
        "DELETE FROM push_subscription WHERE user_id = $1",
        "DELETE FROM user_room WHERE user_id = $1",
        "DELETE FROM mention WHERE user_id = $1",
        "DELETE FROM notification_level WHERE user_id = $1",
        "DELETE FROM notification_settings WHERE user_id = $1",
        "DELETE FROM room_preference WHERE user_id = $1",
        "DELETE FROM thread_follow WHERE user_id = $1",
        "DELETE FROM saved_message WHERE user_id = $1",
        "DELETE FROM scheduled_message WHERE user_id = $1",
        "DELETE FROM draft WHERE user_id = $1",
        "DELETE FROM user_block WHERE user_id = $1",
        "DELETE FROM claim_request WHERE user_id = $1",
    ];
    each(texts, user).collect()
}
