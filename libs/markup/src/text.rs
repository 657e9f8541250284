//! Text helpers for converting a platform's markup to Hubbub's Markdown.

use hubbub_protocol::{
    emoji::by_name,
    markdown::{emoji_named, plain_text},
};

/// Applies `convert` to the parts of a text that are not code.
pub fn outside_code(text: &str, convert: &mut dyn FnMut(&str) -> String) -> String {
    let (mut out, mut rest, mut from) = (String::with_capacity(text.len()), text, 0);
    let mut unclosed = Vec::new();
    while let Some(open) = rest[from..].find('`').map(|at| from + at) {
        let length = rest[open..].bytes().take_while(|byte| *byte == b'`').count();
        from = open + length;
        let close = if unclosed.contains(&length) { None } else { rest[from..].find(&rest[open..from]) };
        let Some(close) = close else {
            unclosed.push(length);
            continue;
        };
        let end = from + close + length;
        out.push_str(&convert(&rest[..open]));
        out.push_str(&rest[open..end]);
        (rest, from) = (&rest[end..], 0);
    }
    out + &convert(rest)
}

/// Replaces what begins with `sign`. `replace` gets the text after the sign, and returns how much of it to replace, and
/// with what. With `at_word_start`, a sign inside a word or an address is left alone.
pub fn replace_after(
    text: &str,
    sign: char,
    at_word_start: bool,
    replace: &mut dyn FnMut(&str) -> Option<(usize, String)>,
) -> String {
    let (mut out, mut rest) = (String::with_capacity(text.len()), text);
    while let Some((before, after)) = rest.split_once(sign) {
        out.push_str(before);
        let is_inside =
            at_word_start && out.ends_with(|last: char| last.is_ascii_alphanumeric() || "/<=".contains(last));
        let (length, with) = if is_inside { None } else { replace(after) }.unwrap_or_else(|| (0, sign.to_string()));
        out.push_str(&with);
        rest = &after[length..];
    }
    out + rest
}

/// The text before `end`, if that is on the same line and within 4 KiB.
pub fn until<'a>(text: &'a str, end: &str) -> Option<&'a str> {
    let near = &text[..text.floor_char_boundary(4_096)];
    near.split_once(end).map(|(inner, _)| inner).filter(|inner| !inner.contains('\n'))
}

/// Replaces words that begin with `sign`, such as `@ana`. A full stop after the word is not part of it.
pub fn replace_words(text: &str, sign: char, replace: &mut dyn FnMut(&str) -> Option<String>) -> String {
    replace_after(text, sign, true, &mut |after| {
        let end = after.find(|char: char| !char.is_alphanumeric() && !"._-".contains(char)).unwrap_or(after.len());
        let whole = &after[..end];
        [whole, whole.trim_end_matches(['.', '-', '_'])]
            .into_iter()
            .find_map(|word| Some((word.len(), replace(word)?)))
    })
}

/// Replaces the names of emoji that Hubbub's Markdown does not know, such as `:+1::skin-tone-3:`, with the emoji.
pub fn with_known_emoji(text: &str) -> String {
    replace_after(text, ':', true, &mut |after| {
        let name = until(after, ":").filter(|name| name.len() <= 64 && !name.contains(' '))?;
        let tone = after[name.len()..].strip_prefix("::skin-tone-").and_then(|rest| until(rest, ":"));
        let whole = &after[..name.len() + tone.map_or(0, |tone| "::skin-tone-".len() + tone.len())];
        let emoji = if tone.is_none() && emoji_named(name).is_some() {
            format!(":{name}:")
        } else {
            by_name(whole)?.to_owned()
        };
        Some((whole.len() + 1, emoji))
    })
}

/// Doubles single marks around words: `*bold*` and `~struck~` on platforms that write them so.
pub fn doubled_marks(text: &str) -> String {
    let double = |text: &str, mark: char| {
        let (mut out, mut rest) = (String::with_capacity(text.len()), text);
        let binds = |char: char| char.is_ascii_alphanumeric() || char == mark || "/\\".contains(char);
        while let Some((before, after)) = rest.split_once(mark) {
            out.push_str(before);
            let inner = until(after, mark.encode_utf8(&mut [0; 4]))
                .filter(|inner| !inner.is_empty() && inner.trim() == *inner);
            let inner = inner.filter(|inner| !out.ends_with(binds) && !after[inner.len() + 1..].starts_with(binds));
            out.push_str(
                &inner.map_or_else(|| mark.to_string(), |inner| format!("{mark}{mark}{inner}{mark}{mark}")),
            );
            rest = &after[inner.map_or(0, |inner| inner.len() + 1)..];
        }
        out + rest
    };
    double(&double(text, '*'), '~')
}

/// The characters that can format a text.
const SIGNS: &str = "*_~`|[#>\\";

/// Puts a backslash before each of `signs`, except in URLs.
pub fn escaped(text: &str, signs: &str) -> String {
    let escape = |word: &str| -> String {
        let is_markup = |char: char| signs.contains(char) && !word.contains("://");
        word.chars().flat_map(|char| is_markup(char).then_some('\\').into_iter().chain([char])).collect()
    };
    text.split_inclusive(char::is_whitespace).map(escape).collect()
}

/// The characters to escape so that a text renders as typed. An unnecessary backslash would be visible, so up to 64
/// subsets are tried.
pub fn signs_to_escape(text: &str) -> String {
    let present: Vec<char> = SIGNS.chars().filter(|sign| text.contains(*sign)).collect();
    let signs_in = |text: &str| text.chars().filter(|char| SIGNS.contains(*char)).collect::<String>();
    let is_kept = |signs: &String| signs_in(&plain_text(&escaped(text, signs), |_| None)) == signs_in(text);
    if present.is_empty() || is_kept(&String::new()) {
        return String::new();
    }
    let set = |bits: usize| {
        present
            .iter()
            .enumerate()
            .filter(|(at, _)| (bits >> at) & 1 == 1)
            .map(|(_, sign)| *sign)
            .collect::<String>()
    };
    (1..1_usize << present.len()).rev().take(64).map(set).find(is_kept).unwrap_or_default()
}

/// A text from a platform without formatting, escaped only if it would otherwise be read as Markdown.
pub fn literal(text: &str) -> String {
    escaped(text, &signs_to_escape(text))
}

/// Keeps `__init__` from turning bold, for platforms on which two underscores mean nothing.
pub fn with_plain_underscores(text: &str) -> String {
    let shown = |text: &str| plain_text(text, |_| None);
    let keep = |part: &str| {
        if !part.contains("__") || shown(part).matches("__").count() >= part.matches("__").count() {
            return part.to_owned();
        }
        let escape = |word: &str| if word.contains("://") { word.to_owned() } else { word.replace("__", "\\_\\_") };
        let kept: String = part.split_inclusive(char::is_whitespace).map(escape).collect();
        if shown(&kept).matches('\\').count() > part.matches('\\').count() { part.to_owned() } else { kept }
    };
    if text.contains("__") {
        keep(&text.split_inclusive(char::is_whitespace).map(keep).collect::<String>())
    } else {
        text.to_owned()
    }
}

/// Whether a character continues the word beside it. Chinese and Japanese have no spaces, and Korean adds particles to
/// names, so theirs do not.
pub fn is_in_word(char: char) -> bool {
    char == '_' || char.is_alphanumeric() && char < '\u{2e80}'
}

/// Replaces a platform's `@word` for everybody, unless it begins a longer name or is part of an address.
pub fn with_everyone(text: &str, word: &str) -> String {
    replace_after(text, '@', true, &mut |after| {
        let rest = after.strip_prefix(word)?;
        let goes_on = rest.strip_prefix(['.', ':', '-']).unwrap_or(rest).starts_with(is_in_word);
        (!goes_on).then(|| (word.len(), "@everyone".to_owned()))
    })
}

/// Puts `mark` around each line, inside its white space.
pub fn marked(text: &str, mark: &str) -> String {
    let line = |line: &str| match line.trim() {
        "" => line.to_owned(),
        words => line.replacen(words, &format!("{mark}{words}{mark}"), 1),
    };
    text.split_inclusive('\n').map(line).collect()
}

/// A run of at least `least` backticks that is longer than any in `code`.
fn fence(code: &str, least: usize) -> String {
    "`".repeat(code.split(|char| char != '`').map(|run| run.len() + 1).fold(least, usize::max))
}

pub fn code_span(code: &str) -> String {
    let (fence, space) = (fence(code, 1), if code.contains('`') { " " } else { "" });
    let line = |line: &str| {
        if line.trim().is_empty() { line.to_owned() } else { format!("{fence}{space}{line}{space}{fence}") }
    };
    code.split('\n').map(line).collect::<Vec<_>>().join("\n")
}

pub fn code_block(code: &str, language: &str) -> String {
    let (fence, language) =
        (fence(code, 3), language.replace(|char: char| char.is_whitespace() || char == '`', ""));
    format!("{fence}{language}\n{}\n{fence}", code.trim_matches('\n'))
}

/// Appends a quote or a code block, on lines of its own.
pub fn push_block(text: &mut String, block: &str) {
    if !text.is_empty() && !text.ends_with('\n') {
        text.push('\n');
    }
    text.extend([block, "\n"]);
}

/// A poll with the votes for each answer.
pub fn poll(question: &str, answers: impl Iterator<Item = (String, u64)>) -> String {
    let answer = |(answer, votes): (String, u64)| {
        format!("- {answer} ({votes} {})", if votes == 1 { "vote" } else { "votes" })
    };
    stacked([bold(&format!("Poll: {question}"))].into_iter().chain(answers.map(answer)))
}

/// A labelled link, or the bare URL if the label only repeats it.
pub fn link(words: &str, address: &str) -> String {
    let bare = address.split_once(':').map_or(address, |(_, rest)| rest.trim_start_matches("//"));
    if address.is_empty() {
        words.to_owned()
    } else if address.starts_with("http") && (words.is_empty() || words == address || words == bare) {
        address.to_owned()
    } else {
        labelled(if words.is_empty() { bare } else { words }, address)
    }
}

/// A link that shows `words`.
pub fn labelled(words: &str, address: &str) -> String {
    let words = words.replace('[', "\\[").replace(']', "\\]");
    format!("[{words}]({})", address.replace('(', "%28").replace(')', "%29").replace(' ', "%20"))
}

/// Joins the non-empty parts with line breaks.
pub fn stacked(parts: impl IntoIterator<Item = String>) -> String {
    parts.into_iter().filter(|part| !part.trim().is_empty()).collect::<Vec<_>>().join("\n")
}

pub fn quoted(text: &str) -> String {
    text.lines().map(|line| format!("> {line}")).collect::<Vec<_>>().join("\n")
}

pub fn bold(text: &str) -> String {
    if text.trim().is_empty() { String::new() } else { format!("**{}**", text.trim()) }
}

/// Decodes the entities that chat exports use.
pub fn unescaped(html: &str) -> String {
    if !html.contains('&') {
        return html.to_owned();
    }
    html.replace("&lt;", "<")
        .replace("&gt;", ">")
        .replace("&quot;", "\"")
        .replace("&#39;", "'")
        .replace("&amp;", "&")
}
