//! Link previews for other chat apps and search engines. They show the community of an invite, or a community that
//! is open to everyone, and never anything about a room.
//!
//! Browsers get the unmodified page, which they cache; it sets its own title once rendered.

use std::{fmt::Write as _, time::Duration};

use axum::http::{HeaderMap, request::Parts};
use hubbub_app::state::App;
use hubbub_base::config::values::Registration;
use hubbub_protocol::ids::{CommunityId, RoomId};

/// The longest a page waits for its preview data.
const LOOKUP_TIMEOUT: Duration = Duration::from_secs(1);

/// The text of a link preview.
#[derive(Debug, PartialEq, Eq)]
struct Preview {
    title: String,
    description: String,
}

/// Whether a browser is requesting the page for display. All browsers indicate this on secure connections.
fn is_browser(headers: &HeaderMap) -> bool {
    headers.contains_key("sec-fetch-mode")
}

/// Lines for the requested page's head; `None` for a browser.
pub(super) async fn head(app: &App, request: &Parts) -> Option<String> {
    if is_browser(&request.headers) {
        return None;
    }
    let known = tokio::time::timeout(LOOKUP_TIMEOUT, community(app, request.uri.path())).await;
    let Preview { title, description } = known
        .ok()
        .flatten()
        .unwrap_or_else(|| Preview { title: "Hubbub".to_owned(), description: "Chat for communities".to_owned() });
    let mut lines = String::new();
    let image = app.origin(request).map(|origin| format!("{origin}/icon-512.png"));
    let tags = [("title", Some(title)), ("description", Some(description)), ("image", image)];
    for (name, value) in tags.into_iter().filter_map(|(name, value)| Some((name, value?))) {
        let _ = writeln!(lines, r#"<meta property="og:{name}" content="{}" />"#, escaped(&value));
    }
    lines.push_str(r#"<meta property="og:site_name" content="Hubbub" />"#);
    Some(lines)
}

fn escaped(text: &str) -> String {
    text.replace('&', "&amp;").replace('"', "&quot;").replace('<', "&lt;").replace('>', "&gt;")
}

/// The community that an address leads to, if anyone with the address may see it.
async fn community(app: &App, path: &str) -> Option<Preview> {
    let mut parts = path.split('/').skip(1);
    let (place, name) = (parts.next()?, parts.next()?);
    let id: CommunityId = match place {
        "invite" => {
            let found = app.communities.members().preview_invite(name).await.ok()?.community;
            return Some(Preview::of(found.name, found.description));
        }
        "communities" => name.parse().ok()?,
        "rooms" => app.communities.preview(name.parse::<RoomId>().ok()?).await.ok()?.id,
        _ => return None,
    };
    // With open registration, anyone could create an account, join and see it anyway.
    let is_open = app.auth.config().registration == Registration::Open;
    let found = app.store().community(id).await.ok()?.filter(|community| is_open && community.public)?;
    Some(Preview::of(found.name, found.description))
}

impl Preview {
    fn of(title: String, description: String) -> Self {
        let described = !description.trim().is_empty();
        Self { title, description: if described { description } else { "A community on Hubbub".to_owned() } }
    }
}

#[cfg(test)]
mod tests {
    use axum::http::Request;
    use hubbub_api::testing::World;
    use serde_json::json;

    use super::*;

    async fn shown(world: &World, path: &str) -> String {
        let request = Request::get(path).header("host", "chat.example").body(()).expect("a request");
        head(&world.app, &request.into_parts().0).await.expect("the client is not a browser")
    }

    #[tokio::test]
    async fn preview_shows_public_community_but_never_rooms() {
        let world = World::new().await;
        let ada = world.register("ada").await;
        let make = async |path: &str, body| world.request("POST", path).by(&ada).json(&body).await;
        let sea = make("/v1/communities", json!({"name": "Sea & <Sky>", "public": true})).await;
        let cove = make("/v1/communities", json!({"name": "Cove", "description": "Ours alone"})).await;
        let id = |answer: &hubbub_api::testing::TestResponse| answer.text("id").to_owned();
        let room = async |community, name, private| {
            let rooms = format!("/v1/communities/{community}/rooms");
            format!("/rooms/{}", id(&make(&rooms, json!({"name": name, "private": private})).await))
        };
        let invite = make(&format!("/v1/communities/{}/invites", id(&cove)), json!({})).await;

        let open = shown(&world, &room(id(&sea), "plans", false).await).await;
        assert!(open.contains("Sea &amp; &lt;Sky&gt;") && !open.contains("plans"), "{open}");
        assert!(open.contains(r#"content="http://chat.example/icon-512.png""#), "{open}");
        let invited = shown(&world, &format!("/invite/{}", invite.text("code"))).await;
        assert!(invited.contains("Cove") && invited.contains("Ours alone"), "{invited}");
        for hidden in [
            room(id(&sea), "staff", true).await,
            room(id(&cove), "boats", false).await,
            format!("/communities/{}", id(&cove)),
            "/invite/unknown".to_owned(),
            "/rooms/nonsense".to_owned(),
            "/".to_owned(),
        ] {
            let output = shown(&world, &hidden).await;
            assert!(output.contains(r#"og:title" content="Hubbub""#), "{hidden}: {output}");
        }
    }
}
