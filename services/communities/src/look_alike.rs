//! Names that imitate others.

use hubbub_protocol::names;

/// Whether one name could be taken for the other, also through letters of another script such as a Cyrillic `А`.
#[must_use]
pub fn look_alike(one: &str, other: &str) -> bool {
    let skeleton = |name: &str| unicode_security::skeleton(name).collect::<String>();
    let (one_folded, other_folded) = (names::folded(one), names::folded(other));
    if one_folded == other_folded {
        return true;
    }
    // Both orders, because a letter may resemble another in only one of its cases.
    !(one.is_ascii() && other.is_ascii())
        && (skeleton(&one_folded) == skeleton(&other_folded)
            || names::folded(&skeleton(one)) == names::folded(&skeleton(other)))
}
