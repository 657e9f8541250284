//! The Atom feed (RFC 4287) of a room's newest messages.

use hubbub_protocol::error::Refusal;
use sha2::{Digest as _, Sha256};

use super::{
    attachments,
    html::Html,
    markup::{self, Medium, plain},
    message::ShownMessage,
    source::{LONG_BYTES, Place, Source, Written},
};

const ATOM: &str = "application/atom+xml; charset=utf-8";
const TITLE_CHARS_MAX: usize = 80;

/// An id that is the same under every scheme, host and name of the room.
fn id_of(what: &str) -> String {
    let mut bytes = [0; 16];
    bytes.copy_from_slice(&Sha256::digest(what)[..16]);
    uuid::Builder::from_custom_bytes(bytes).into_uuid().urn().to_string()
}

impl Source<'_> {
    pub(super) async fn feed(&mut self, place: &Place) -> Result<Written, Refusal> {
        let log = place.room.id;
        let (states, _) = self.newest_shown(log).await?;
        let messages = self.shown_messages(states, LONG_BYTES, &place.path).await?;
        let names = self.names(place, &messages).await?;
        let time = |one: &ShownMessage| one.edited_at.unwrap_or(one.ts).to_string();
        let updated = messages.iter().map(time).max().unwrap_or_else(|| place.room.created_at.to_string());
        let feed = format!("{}/{log}", place.community.id);
        let path = format!("{}/feed.xml", place.path);

        let mut xml = Html::default();
        xml.markup("<?xml version='1.0' encoding='UTF-8'?><feed xmlns='http://www.w3.org/2005/Atom'");
        // For links in texts to other rooms.
        xml.markup(" xml:base='").text(self.origin).markup("/'><title>");
        xml.text(&place.room.name)
            .markup(" · ")
            .text(&place.community.name)
            .markup("</title><id>")
            .text(&id_of(&feed));
        xml.markup("</id><link rel='self' href='").text(self.origin).text(&path);
        xml.markup("'/><link href='").text(self.origin).text(&place.path);
        xml.markup("'/><updated>").text(&updated).markup("</updated>");
        for one in messages.iter().rev() {
            let mut content = Html::default();
            markup::write(&mut content, &one.blocks, &names, Medium::Feed);
            attachments::write(&mut content, &one.files);
            // Includes the time, since a restored store may reuse a seq.
            let id = id_of(&format!("{feed}/{}/{}", one.seq, one.ts.0));
            xml.markup("<entry><title>").text(names.of(one.by)).markup(": ");
            xml.text(&plain(&one.blocks, &names, TITLE_CHARS_MAX)).markup("</title><id>").text(&id);
            xml.markup("</id><link href='").text(self.origin).text(&one.path);
            xml.markup("'/><published>").text(&one.ts.to_string()).markup("</published><updated>").text(&time(one));
            xml.markup("</updated><author><name>").text(names.of(one.by));
            xml.markup("</name></author><content type='html'>").text(content.as_str()).markup("</content></entry>");
        }
        xml.markup("</feed>");
        Ok(Written { path, kind: ATOM, text: xml.into_string(), is_listed: false })
    }
}
