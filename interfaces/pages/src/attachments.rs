//! The files of a message on a page or in a feed: pictures with their descriptions, and links to all others.

use hubbub_protocol::attachment::Attachment;

use super::html::Html;

/// The box that a picture is fitted into, in CSS pixels.
const WIDTH_MAX: u64 = 480;
const HEIGHT_MAX: u64 = 360;

pub(super) fn write(html: &mut Html, files: &[Attachment]) {
    if files.is_empty() {
        return;
    }
    html.markup("<p class='files'>");
    for file in files {
        let address = format!("/v1/files/{}", file.id);
        html.markup("<a rel='nofollow' href='").text(&address).markup("'>");
        if let Some((width, height)) = file.width.zip(file.height) {
            let (width, height) = fitted(width.into(), height.into());
            // A page has no button to stop an animation.
            html.markup("<img loading='lazy' src='").text(&address).markup(if file.animated {
                "/still"
            } else {
                "/medium"
            });
            html.markup("' width='").number(width).markup("' height='").number(height);
            html.markup("' alt='").text(file.description.as_ref().unwrap_or(&file.name)).markup("'></a> ");
        } else {
            html.markup("<bdi>").text(&file.name).markup("</bdi> <small>");
            match file.size {
                ..1_000_000 => html.number(file.size.div_ceil(1_000)).markup(" kB"),
                _ => html.number(file.size.div_ceil(1_000_000)).markup(" MB"),
            };
            html.markup("</small></a> ");
        }
    }
    html.markup("</p>");
}

fn fitted(width: u64, height: u64) -> (u64, u64) {
    let shown = width.min(WIDTH_MAX).min(HEIGHT_MAX * width / height.max(1)).max(1);
    (shown, (height * shown / width.max(1)).clamp(1, HEIGHT_MAX))
}
