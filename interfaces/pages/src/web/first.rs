//! The plain page in `web/first`, which needs no build step.

use std::{collections::HashMap, sync::Arc};

use bytes::Bytes;

use super::asset::Asset;

/// The content security policy for our pages: they may load from and connect to this origin only.
const POLICY: &str = "default-src 'self'; img-src 'self' data:; object-src 'none'; frame-ancestors 'none'; \
                      form-action 'self'; base-uri 'none'";

macro_rules! files {
    ($($name:literal)*) => { &[$(($name, include_bytes!(concat!("../../../../web/first/", $name)))),*] };
}

const FILES: &[(&str, &[u8])] = files! {
    "index.html" "style.css" "robots.txt"
    "js/api.js" "js/app.js" "js/chat.js" "js/communities.js" "js/composer.js" "js/dom.js" "js/forms.js"
    "js/history.js" "js/room.js"
};

/// The plain page.
#[derive(Debug)]
pub(super) struct FirstPage(HashMap<&'static str, Arc<Asset>>);

impl FirstPage {
    pub(super) fn new() -> Self {
        let asset = |name, bytes| Arc::new(Asset::new(name, POLICY, Bytes::from_static(bytes), [None, None]));
        Self(FILES.iter().map(|(name, bytes)| (*name, asset(name, bytes))).collect())
    }

    /// The asset at `path`, which may begin with `/first`.
    pub(super) fn asset_at(&self, path: &str) -> Option<Arc<Asset>> {
        let name = match path.strip_prefix("/first").unwrap_or(path) {
            "" | "/" | "/setup" | "/reset" => "index.html",
            file => file.strip_prefix('/')?,
        };
        self.0.get(name).cloned()
    }
}

/// The plain page's address for a link to a room or an invite of the full client.
pub(super) fn address_for(path: &str) -> Option<String> {
    let mut parts = path.strip_prefix('/')?.split('/');
    let (view, id) = (parts.next()?, parts.next()?);
    if id.is_empty() || !id.bytes().all(|byte| byte.is_ascii_alphanumeric() || b"-_".contains(&byte)) {
        return None;
    }
    match view {
        "rooms" => Some(format!("/#{id}")),
        "invite" => Some(format!("/?invite={id}")),
        "communities" => Some("/".to_owned()),
        _ => None,
    }
}

#[cfg(test)]
mod tests {
    use std::{fs, path::Path};

    use super::FILES;

    #[test]
    fn every_file_of_the_page_is_served() {
        let page = Path::new(env!("CARGO_MANIFEST_DIR")).join("../../web/first");
        let files = |folder: &str| {
            let entries = fs::read_dir(page.join(folder)).expect("a folder of the page");
            entries.filter(|entry| entry.as_ref().is_ok_and(|entry| entry.path().is_file())).count()
        };
        assert_eq!(FILES.len(), files("") + files("js"));
    }
}
