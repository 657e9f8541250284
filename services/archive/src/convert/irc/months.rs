//! Localised month names, as HexChat writes them.

use time::Month;

/// English, French, German, Spanish, Italian, Portuguese, Dutch, Nordic languages, Polish, Turkish and Russian.
const NAMES: [&str; 12] = [
    "jan janv jän ene gen tammi sty oca янв",
    "feb févr fév fev helmi lut şub фев",
    "mar mars mär mrz mrt maalis мар",
    "apr avr avril abr huhti kwi nis апр",
    "may mai mag mei maj touko мая май",
    "jun juin giu juni kesä cze haz июн",
    "jul juil lug juli heinä lip tem июл",
    "aug août aoû ago elo sie ağu авг",
    "sep sept set syys wrz eyl сен",
    "oct okt ott out loka paź eki окт",
    "nov marras lis kas ноя",
    "dec déc dez dic des joulu gru ara дек",
];

pub(super) fn month_named(name: &str) -> Option<Month> {
    let name = name.trim_end_matches('.').to_lowercase();
    let number = match name.strip_suffix(['月', '월']) {
        Some(digits) => digits.parse().ok()?,
        None => {
            u8::try_from(NAMES.iter().position(|names| names.split(' ').any(|known| known == name))? + 1).ok()?
        }
    };
    Month::try_from(number).ok()
}
