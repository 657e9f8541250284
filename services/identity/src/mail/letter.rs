//! Renders a mail as plain text and as HTML, escaping all content. Pure.

/// A message that a digest quotes.
#[derive(Debug, Clone)]
pub(super) struct Quote {
    pub(super) heading: String,
    pub(super) text: String,
    pub(super) url: String,
}

/// A mail.
#[derive(Debug, Default)]
pub(super) struct Letter {
    pub(super) language: &'static str,
    pub(super) subject: String,
    pub(super) lead: String,
    pub(super) quotes: Vec<Quote>,
    /// The label and the address of its button.
    pub(super) action: (String, String),
    pub(super) footer: String,
    /// The label and URL of the unsubscribe link, and the URL for one-click unsubscribe.
    pub(super) stop: Option<[String; 3]>,
}

fn escaped(text: &str) -> String {
    text.replace('&', "&amp;").replace('<', "&lt;").replace('>', "&gt;").replace('"', "&quot;")
}

impl Letter {
    pub(super) fn text(&self) -> String {
        let quotes = self.quotes.iter().map(|Quote { heading, text, url }| format!("{heading}\n> {text}\n{url}"));
        let end = [format!("{}:\n{}", self.action.0, self.action.1), self.footer.clone()];
        let stop = self.stop.iter().map(|[label, url, _]| format!("{label}:\n{url}"));
        [self.lead.clone()].into_iter().chain(quotes).chain(end).chain(stop).collect::<Vec<_>>().join("\n\n") + "\n"
    }

    pub(super) fn html(&self) -> String {
        let link = |label: &str, url: &str, style: &str| {
            format!(r#"<a href="{}" style="{style}">{}</a>"#, escaped(url), escaped(label))
        };
        let quote = |Quote { heading, text, url }: &Quote| {
            let heading = link(heading, url, "color:#0f6b6b;font-weight:600");
            format!(
                r#"<p style="border-left:3px solid #ccc;padding-left:12px">{heading}<br><span dir="auto">{}</span></p>"#,
                escaped(text)
            )
        };
        let button = "display:inline-block;padding:10px 18px;border-radius:8px;background:#0f6b6b;color:#fff;text-decoration:none";
        format!(
            r#"<!doctype html><html lang="{}"><meta charset="utf-8"><meta name="viewport" content="width=device-width">
<body style="font:16px/1.5 system-ui,sans-serif;max-width:560px;margin:24px auto;padding:0 16px">
<h1 style="font-size:20px">{}</h1><p>{}</p>{}<p>{}</p><p style="font-size:14px;color:#666">{} {}</p></body></html>"#,
            self.language,
            escaped(&self.subject),
            escaped(&self.lead),
            self.quotes.iter().map(quote).collect::<String>(),
            link(&self.action.0, &self.action.1, button),
            escaped(&self.footer),
            self.stop.as_ref().map(|[label, url, _]| link(label, url, "color:#666")).unwrap_or_default(),
        )
    }
}
