//! Rendering and escaping of user text.

use hubbub_protocol::markdown::parse;
use proptest::prelude::*;

use super::*;

fn names() -> Names {
    let person = Person { name: "<b>'Ada\"".to_owned(), initials: "A".to_owned(), hue: None };
    let room = ("a&b".to_owned(), "/c/x/y".to_owned());
    Names { people: [(UserId::from_raw(1), person)].into(), rooms: [(RoomId::from_raw(2), room)].into() }
}

fn shown(text: &str) -> String {
    let mut html = Html::default();
    write(&mut html, &parse(text), &names(), Medium::Page { first_heading: 3 });
    html.into_string()
}

#[test]
fn markdown_renders_as_html() {
    let cases = [
        ("**a** *b* ~~c~~ `d<e`", "<p><strong>a</strong> <em>b</em> <del>c</del> <code>d&lt;e</code></p>"),
        ("# One", "<h3 dir='auto' class='size1'>One</h3>"),
        (":wave: :no_such:", "<p>👋 :no_such:</p>"),
        (
            "<@0000000000001> <@0000000000003>",
            "<p><bdi class='name'>@&lt;b&gt;&#39;Ada&quot;</bdi> <bdi class='name'>@a member</bdi></p>",
        ),
        (
            "<#0000000000002> <#0000000000003>",
            "<p><a class='name' href='/c/x/y'>#a&amp;b</a> <span class='name'>#room</span></p>",
        ),
        (
            "[docs](https://a.example/?b='c)",
            "<p><a href='https://a.example/?b=&#39;c' rel='nofollow ugc noopener'>docs</a></p>",
        ),
        ("> שלום", "<blockquote dir='rtl'><p>שלום</p></blockquote>"),
        ("3. a", "<ol start='3'><li dir='auto'><p>a</p></li></ol>"),
        (
            "a|b\n--|-:\n1|2",
            "<div class='table' tabindex='0'><table><tr><th dir='auto'>a</th><th dir='auto' class='end'>b</th></tr><tr><td dir='auto'>1</td><td dir='auto' class='end'>2</td></tr></table></div>",
        ),
        ("```\n<a>\n```", "<pre dir='ltr' tabindex='0'><code>&lt;a&gt;</code></pre>"),
    ];
    for (text, html) in cases {
        assert_eq!(shown(text), html, "{text:?}");
    }
}

#[test]
fn misleading_link_shows_real_host() {
    assert!(shown("[https://bank.example](https://evil.example/a)").ends_with("<small>(evil.example)</small></p>"));
    for honest in
        ["https://a.example/b", "[a.example](https://www.a.example)", "[read](https://a.example)", "a@b.example"]
    {
        assert!(!shown(honest).contains("<small>"), "{honest}");
    }
}

#[test]
fn excerpt_is_one_line_without_markup_or_spoilers() {
    let text = "# One\n\n- **two** <@0000000000001>\n- ||three||\n\n```\nfour\n```";
    assert_eq!(plain(&parse(text), &names(), 100), "One two @<b>'Ada\" (spoiler) four");
    assert_eq!(plain(&parse("ab cd ef"), &names(), 3), "ab…");
}

/// Tags and attributes of `html`, as a browser would see them; panics where markup is broken.
fn tags(html: &str) -> Vec<String> {
    let mut tags = Vec::new();
    let mut rest = html;
    while let Some((_, tag)) = rest.split_once('<') {
        let mut in_quotes = false;
        let end = tag.find(|char: char| {
            in_quotes ^= char == '\'';
            char == '>' && !in_quotes
        });
        let end = end.expect("each tag ends");
        let mut outside = String::new();
        for (at, part) in tag[..end].split('\'').enumerate() {
            outside.push_str(if at % 2 == 0 { part } else { "'" });
        }
        tags.push(outside);
        rest = &tag[end + 1..];
    }
    tags
}

const KNOWN: &str = "p /p strong /strong em /em del /del code /code blockquote /blockquote ul /ul /ol /li /a /span /bdi \
                     small /small hr table /table tr /tr /th /td /div /pre /h3 /h4 /h5 /h6";
const KNOWN_WITH_ATTRIBUTES: [&str; 17] = [
    "a href=' rel='",
    "a class=' href='",
    "span class='",
    "span class=' tabindex=' data-nosnippet",
    "bdi class='",
    "ol start='",
    "li dir='",
    "li dir=' class='",
    "input type=' disabled checked aria-label='",
    "input type=' disabled aria-label='",
    "pre dir=' tabindex='",
    "div class=' tabindex='",
    "th dir='",
    "td dir='",
    "th dir=' class='",
    "td dir=' class='",
    "h3 dir=' class='",
];

/// Texts that attempt markup injection.
fn hostile() -> impl Strategy<Value = String> {
    let parts = [
        "<script>alert(1)</script>",
        "<img src=x onerror=alert(1)>",
        "'",
        "\"",
        "<",
        ">",
        "&lt;",
        "&#39;",
        "' onclick='a",
        "</p>",
        "</code>",
        "-->",
        "<!--",
        "](https://a.example/'onx=')",
        "[",
        "](javascript:alert(1))",
        "https://b.example/'><b>",
        "`",
        "```\n",
        "|",
        "\n--|--\n",
        "**",
        "||",
        "\n",
        "> ",
        "- ",
        "1. ",
        "- [x] ",
        "# ",
        "<@0000000000001>",
        "<#0000000000002>",
        ":a'b:",
        ":wave:",
        "\u{0}",
        "\u{8}",
        "mailto:a'b@c.example",
        "a b",
    ];
    prop::collection::vec(
        prop_oneof![prop::sample::select(parts.to_vec()).prop_map(str::to_owned), any::<String>()],
        0..24,
    )
    .prop_map(|parts| parts.concat())
}

proptest! {
    #[test]
    fn s24_user_text_never_becomes_markup(text in hostile()) {
        for tag in tags(&shown(&text)) {
            let is_known = KNOWN.split(' ').any(|known| known == tag) || KNOWN_WITH_ATTRIBUTES.contains(&&*tag)
                || ["blockquote dir='", "h4 dir=' class='", "h5 dir=' class='", "h6 dir=' class='"].contains(&&*tag);
            prop_assert!(is_known, "<{}> in {:?}", tag, text);
        }
    }

    #[test]
    fn links_use_only_web_or_mailto_schemes(text in hostile()) {
        let html = shown(&text);
        for href in html.split("href='").skip(1) {
            let is_safe = ["http:", "https:", "mailto:", "/c/"].iter().any(|begin| {
                href.get(..begin.len()).is_some_and(|head| head.eq_ignore_ascii_case(begin))
            });
            prop_assert!(is_safe, "{}", href);
        }
    }
}
