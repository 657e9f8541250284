//! Names that were replaced can still be used.

use hubbub_client::ledger::RecordingClient;

#[test]
#[expect(deprecated, reason = "it is what is tested")]
fn former_names_still_compile() {
    let _same: fn(hubbub_client::ledger::Witness) -> RecordingClient = std::convert::identity;
}
