//! Checks whether an untrusted or misconfigured proxy hides client addresses.

use hubbub_base::net::proxies::SharedAddress;

use super::Finding;

pub(super) fn check(shared_address: Option<SharedAddress>) -> Finding {
    let Some(SharedAddress { address, trusted }) = shared_address else {
        return Finding::ok("proxies", "no proxy is hiding client addresses");
    };
    if trusted {
        let found = format!(
            "nearly all requests come from {address}, which is trusted but does not forward client addresses"
        );
        let remedy = "configure that proxy to send `X-Forwarded-For` or a PROXY header, as the files in deploy/ \
                      do: until then all clients share one rate limit, and any of them can spoof its address";
        return Finding::warning("proxies", found, remedy);
    }
    let found = format!(
        "nearly all requests come from {address}, which forwards client addresses but is not trusted: all clients \
         share one rate limit, and one person's failed sign-ins lock everybody out"
    );
    let remedy = format!("if {address} is your proxy, add it to `edge.trusted_proxies` and restart the node");
    Finding::warning("proxies", found, remedy)
}

#[cfg(test)]
mod tests {
    use super::{
        super::{
            check,
            samples::{alone, only},
        },
        *,
    };
    use crate::doctor::{Facts, State};

    #[test]
    fn proxy_hiding_client_addresses_is_reported_with_setting() {
        let shared_address = |trusted| Some(SharedAddress { address: [10, 0, 0, 5].into(), trusted });
        let judged = |shared_address| check(&Facts { shared_address, ..alone() });
        let message = only(&judged(shared_address(false)), "proxies", State::Warning);
        assert!(message.contains("10.0.0.5") && message.contains("edge.trusted_proxies"), "{message}");
        let message = only(&judged(shared_address(true)), "proxies", State::Warning);
        assert!(message.contains("10.0.0.5") && message.contains("X-Forwarded-For"), "{message}");
        only(&judged(None), "proxies", State::Ok);
    }
}
