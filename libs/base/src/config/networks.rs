//! Addresses and networks that an operator names: `127.0.0.1`, `10.0.0.0/8`, `2001:db8::/32`.
//!
//! An IPv4 address that is mapped into IPv6 is the same as the plain one, in the list and in what is looked up.

use std::net::IpAddr;

use figment::value::Value;
use ipnet::{IpNet, Ipv4Net};
use serde_json::json;

use super::setting::{Setting, quoted};

/// A set of addresses.
#[derive(Debug, Clone, Default, PartialEq, Eq, PartialOrd)]
pub struct Networks(Vec<IpNet>);

impl Networks {
    /// Whether `address` is one of them.
    #[must_use]
    pub fn contains(&self, address: IpAddr) -> bool {
        let address = address.to_canonical();
        self.0.iter().any(|network| network.contains(&address))
    }
}

/// Parses an address or network. A network that contains all addresses is refused.
fn network(text: &str) -> Option<IpNet> {
    let text = text.trim();
    if let Ok(address) = text.parse::<IpAddr>() {
        return Some(address.to_canonical().into());
    }
    let network = text.parse::<IpNet>().ok()?.trunc();
    let mapped = match network {
        IpNet::V6(wide) => wide.addr().to_ipv4_mapped().zip(wide.prefix_len().checked_sub(96)),
        IpNet::V4(_) => None,
    };
    let network = match mapped {
        Some((address, bits)) => Ipv4Net::new(address, bits).ok()?.into(),
        None => network,
    };
    (network.prefix_len() > 0).then_some(network)
}

impl Setting for Networks {
    /// Accepts a list, or a string separated by spaces or commas as in an environment variable.
    fn read(value: &Value) -> Option<Self> {
        let texts: Vec<&str> = match value {
            Value::Array(_, items) => items.iter().map(Value::as_str).collect::<Option<_>>()?,
            Value::String(_, text) => text.split([',', ' ']).filter(|part| !part.is_empty()).collect(),
            _ => return None,
        };
        texts.into_iter().map(network).collect::<Option<_>>().map(Self)
    }

    fn toml(&self) -> String {
        format!("[{}]", self.display().iter().map(|item| quoted(item)).collect::<Vec<_>>().join(", "))
    }

    fn json(&self) -> serde_json::Value {
        json!(self.display())
    }
}

impl Networks {
    /// Formats each entry, omitting the prefix length of a single address.
    fn display(&self) -> Vec<String> {
        let is_one = |network: &IpNet| network.prefix_len() == network.max_prefix_len();
        let shown =
            |network: &IpNet| if is_one(network) { network.addr().to_string() } else { network.to_string() };
        self.0.iter().map(shown).collect()
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn read(value: impl Into<Value>) -> Option<Networks> {
        Networks::read(&value.into())
    }

    #[test]
    fn all_address_and_network_forms_are_accepted() {
        let networks = read("10.0.0.0/8, 127.0.0.1 2001:db8::/32, ::ffff:192.0.2.0/120, ::1").expect("all are");
        for inside in ["10.255.0.1", "::ffff:10.1.2.3", "127.0.0.1", "2001:db8:7::9", "192.0.2.77", "::1"] {
            assert!(networks.contains(inside.parse().expect("an address")), "{inside}");
        }
        for outside in ["11.0.0.1", "127.0.0.2", "2001:db9::1", "192.0.3.1", "::2", "::ffff:11.0.0.1"] {
            assert!(!networks.contains(outside.parse().expect("an address")), "{outside}");
        }
        let shown = r#"["10.0.0.0/8", "127.0.0.1", "2001:db8::/32", "192.0.2.0/24", "::1"]"#;
        assert_eq!(networks.toml(), shown);
        assert_eq!(read(vec!["10.1.2.3/8"]).expect("its network").toml(), r#"["10.0.0.0/8"]"#);
        assert!(!Networks::default().contains(IpAddr::from([127, 0, 0, 1])), "nobody by default");
    }

    #[test]
    fn invalid_or_catch_all_network_is_refused() {
        for wrong in
            ["proxy.example", "10.0.0.0/33", "10.0.0", "*", "0.0.0.0/0", "::/0", "::ffff:0:0/96", "10.0.0.1:80"]
        {
            assert_eq!(read(vec![wrong]), None, "{wrong}");
        }
        assert_eq!(read(5), None);
    }
}
