//! Tests of files, variables and flags, and of their error messages.

use std::time::Duration;

use super::{keys::variable, *};

fn raw(key: &str, value: impl Into<Value>) -> RawValue {
    RawValue { key: key.to_owned(), value: value.into(), origin: Origin::Variable(variable(key)) }
}

fn load(toml: &str, further: Vec<RawValue>) -> PartialConfig {
    let folder = tempfile::TempDir::new().expect("a temporary folder");
    let file = folder.path().join("hubbub.toml");
    std::fs::write(&file, toml).expect("a writable folder");
    PartialConfig::of(Some(&file), further)
}

fn problems_of(toml: &str) -> String {
    let failure = load(toml, Vec::new()).finish().expect_err(toml);
    assert_eq!(failure.exit_code(), 2);
    let sentence = failure.to_string();
    assert_eq!(sentence.lines().count(), 1, "{sentence}");
    assert!(sentence.contains("hubbub.toml"), "{sentence}");
    sentence
}

#[test]
fn empty_file_yields_defaults() {
    assert_eq!(load("", Vec::new()).finish().expect("nothing wrong"), NodeConfig::default());
}

#[test]
fn defaults_are_within_range() {
    for key in KEYS {
        let shown = load("", Vec::new());
        let value = key.display_json(shown.config());
        let given = RawValue {
            key: key.name.to_owned(),
            value: Value::serialize(value).expect("plain data"),
            origin: Origin::Flag("--x"),
        };
        let mut loaded = PartialConfig::default();
        loaded.apply(given);
        assert_eq!(loaded.problems(), [], "{}", key.name);
        assert_eq!(loaded.config(), &NodeConfig::default(), "{}", key.name);
    }
}

#[test]
fn durations_take_unit_from_value_or_key() {
    for toml in [
        "[edge]\nheartbeat = \"5s\"",
        "[edge]\nheartbeat = \"5000ms\"",
        "[edge]\nheartbeat_ms = 5000",
        "[edge]\nheartbeat_ms = \"5s\"",
        "edge.heartbeat = \"5 seconds\"",
    ] {
        let config = load(toml, Vec::new()).finish().expect(toml);
        assert_eq!(config.edge.heartbeat, Duration::from_secs(5), "{toml}");
    }
    let config = load("[auth]\nrefresh_ttl_days = 7\naccess_ttl_s = 60", Vec::new()).finish().expect("good");
    assert_eq!(config.auth.refresh_ttl, Duration::from_secs(7 * 86_400));
    assert_eq!(config.auth.access_ttl, Duration::from_secs(60));
    let config = load("[store]\nspace_min = \"4 MiB\"", Vec::new()).finish().expect("good");
    assert_eq!(config.store.space_min.0, 4 << 20);
}

#[test]
fn common_address_and_origin_forms_are_accepted() {
    let toml = "[listen]\npublic = \"localhost:8099\"\n[edge]\norigins = [\"https://Chat.example/\"]";
    let config = load(toml, Vec::new()).finish().expect("good");
    assert_eq!(config.listen.public.to_string(), "127.0.0.1:8099");
    assert_eq!(config.edge.origins, ["https://chat.example"]);
    let sentence = problems_of("[edge]\norigins = [\"chat.example\"]");
    assert!(sentence.contains("is [\"chat.example\"]") && sentence.contains("each with its scheme"), "{sentence}");
}

#[test]
fn invalid_value_error_names_key_source_and_expectation() {
    for (toml, parts) in [
        ("[edge]\nheartbeat = 5", ["`edge.heartbeat` is 5", "a time from 100ms to 10min, such as \"30s\""]),
        ("[edge]\nheartbeat_ms = 1", ["`edge.heartbeat_ms` is 1,", "from 100ms to 10min"]),
        ("[edge]\nheartbeat = \"5 parsecs\"", ["is \"5 parsecs\"", "a time"]),
        ("[edge]\nheartbeat = \"11min\"", ["is \"11min\"", "to 10min"]),
        ("[auth]\naccess_ttl_s = 901", ["`auth.access_ttl_s` is 901", "from 1s to 15min"]),
        ("[auth]\nregistration = \"all\"", ["is \"all\"", "\"open\", \"invite\" or \"closed\""]),
        ("[store]\nspace_min = \"much\"", ["is \"much\"", "a size from 0 B to 1024 GiB"]),
        ("[store]\nshard_bits = 17", ["is 17", "a number from 0 to 16"]),
        ("[listen]\npublic = \"8080\"", ["is \"8080\"", "an address and a port"]),
        ("[limits]\nconnections = 0", ["is 0", "\"auto\", or a number"]),
        ("[log]\nfilter = \"a=b=c\"", ["is \"a=b=c\"", "levels by module"]),
        ("[edge]\nrate_limits = \"yes\"", ["is \"yes\"", "true or false"]),
        ("[log]\nformat = \"xml\"", ["is \"xml\"", "\"human\""]),
        ("edge = 5", ["no key `edge`", ""]),
    ] {
        let sentence = problems_of(toml);
        assert!(parts.iter().all(|part| sentence.contains(part)), "{toml}: {sentence}");
    }
}

#[test]
fn unknown_key_suggests_nearest_key() {
    for (toml, nearest) in [
        ("[edge]\nheartbeat_mss = 5", "`edge.heartbeat_ms`"),
        ("[edge]\nheartbeats = \"5s\"", "`edge.heartbeat`"),
        ("[egde]\norigins = []", "`edge.origins`"),
        ("[completely]\nother = 1", "hubbub config reference"),
        ("[other]\n", "`other`"),
    ] {
        let sentence = problems_of(toml);
        assert!(sentence.contains(nearest), "{toml}: {sentence}");
    }
}

#[test]
fn all_errors_are_reported_together() {
    let sentence = problems_of("[edge]\nheartbeat = 5\n[auth]\naccess_ttl = \"1 day\"\n");
    assert!(sentence.contains("edge.heartbeat") && sentence.contains("auth.access_ttl"), "{sentence}");
}

#[test]
fn key_set_under_both_names_is_reported() {
    let sentence = problems_of("[edge]\nheartbeat = \"5s\"\nheartbeat_ms = 5000");
    assert!(sentence.contains("the same key: keep one"), "{sentence}");
    let later = vec![raw("edge.heartbeat_ms", 7_000)];
    let config = load("[edge]\nheartbeat = \"5s\"", later).finish().expect("one source takes precedence");
    assert_eq!(config.edge.heartbeat, Duration::from_secs(7));
}

#[test]
fn flag_overrides_variable_overrides_file() {
    let loaded = load("[edge]\nheartbeat = \"5s\"\nrate_limits = false", vec![raw("edge.heartbeat", "6s")]);
    let origin = |loaded: &PartialConfig, name: &str| loaded.origin(known(name).expect("a key").0).to_string();
    assert_eq!(loaded.config().edge.heartbeat, Duration::from_secs(6));
    assert_eq!(origin(&loaded, "edge.heartbeat"), "environment variable HUBBUB__EDGE__HEARTBEAT");
    let loaded = loaded.flag("--heartbeat-ms", "edge.heartbeat_ms", Some(7_000));
    assert_eq!(loaded.config().edge.heartbeat, Duration::from_secs(7));
    assert_eq!(origin(&loaded, "edge.heartbeat"), "--heartbeat-ms");
    assert!(origin(&loaded, "edge.rate_limits").ends_with("hubbub.toml"));
    assert_eq!(origin(&loaded, "edge.origins"), "default");
}

#[test]
fn invalid_variable_is_named() {
    let loaded =
        PartialConfig::of(None, vec![raw("edge.heartbeat", "soon"), raw("store.url", "pg://a:secret@db/x")]);
    let sentence = loaded.finish().expect_err("wrong").to_string();
    assert!(
        sentence.contains("environment variable HUBBUB__EDGE__HEARTBEAT: `edge.heartbeat` is \"soon\""),
        "{sentence}"
    );
    assert!(!sentence.contains("secret"), "{sentence}");
}

#[test]
fn unquoted_duration_is_shown_as_written() {
    for (toml, parts) in [
        ("[backup]\nat = 03:00:00", ["`backup.at` is \"03:00:00\"", "such as \"03:00\""]),
        ("[edge]\nheartbeat = 2027-01-01", ["`edge.heartbeat` is \"2027-01-01\"", "such as \"30s\""]),
    ] {
        let sentence = problems_of(toml);
        assert!(parts.iter().all(|part| sentence.contains(part)), "{toml}: {sentence}");
    }
}

#[test]
fn unknown_database_parameter_is_named() {
    let sentence = problems_of("[store]\nurl = \"postgres://db/chat?sslmod=require\"");
    assert!(sentence.contains("unknown parameter `sslmod`"), "{sentence}");
}

#[test]
fn provider_and_domain_variables_accept_both_spellings() {
    let given = [
        ("HUBBUB__OIDC__MY_ID__CLIENT_ID", "a"),
        ("HUBBUB_OIDC_MY_ID_CLIENT_SECRET", "b"),
        ("HUBBUB__OIDC__MY_ID__ROLES", r#"["cn=x=0000000000001/A b"]"#),
        ("HUBBUB__LISTEN__DOMAIN", "chat.example"),
    ];
    let given =
        super::variables::of_variables(given.into_iter().map(|(name, value)| (name.to_owned(), value.to_owned())));
    let config = PartialConfig::of(None, given).finish().expect("it is valid");
    let provider = &config.oidc["my_id"];
    assert_eq!((&*provider.client_id, &*provider.client_secret.0), ("a", "b"));
    assert_eq!(
        super::providers::role_rule(&provider.roles.0[0]).map(|(value, _, role)| (value, role)),
        Some(("cn=x", Some("A b")))
    );
    let ports = (config.listen.public.port(), config.listen.http_address().map(|address| address.port()));
    assert_eq!((ports, config.listen.public_url().as_deref()), ((443, Some(80)), Some("https://chat.example")));
}

#[test]
fn file_suffix_reads_any_key_from_file() {
    let folder = tempfile::tempdir().expect("a folder");
    let file = |name: &str, bytes: &[u8]| {
        std::fs::write(folder.path().join(name), bytes).expect("a file");
        folder.path().join(name).display().to_string()
    };
    let read = |all: &[(&str, String)]| {
        let all = all.iter().map(|(name, value)| ((*name).to_owned(), value.clone()));
        PartialConfig::of(None, variables::of_variables(all)).finish().map_err(|failure| failure.to_string())
    };
    let config = read(&[
        ("HUBBUB__STORE__URL_FILE", file("url", b"postgres://ada:secret@one,two/chat\n")),
        ("HUBBUB_CLUSTER_SECRET_FILE", file("secret", b"\xEF\xBB\xBF007\r\n")),
        ("HUBBUB_OIDC_WORK_CLIENT_SECRET_FILE", file("client", b"[not a list]")),
        ("HUBBUB__MAIL__CA_FILE", "/roots.pem".to_owned()),
        ("HUBBUB__REDIS__URL_FILE", String::new()),
    ]);
    let config = config.expect("a configuration");
    assert_eq!(config.store.url, "postgres://ada:secret@one,two/chat");
    assert_eq!((&*config.cluster.secret.0, &*config.mail.ca_file), ("007", "/roots.pem"));
    assert_eq!(config.oidc["work"].client_secret.0, "[not a list]");

    let refusal = |all: &[(&str, String)]| read(all).expect_err("a refusal");
    assert!(refusal(&[("HUBBUB__CLUSTER__SECRET_FILE", "/none".to_owned())]).contains("cannot read /none"));
    assert!(refusal(&[("HUBBUB__CLUSTER__SECRET_FILE", file("empty", b"\n"))]).contains("is empty"));
    let both = [("HUBBUB__CLUSTER__SECRET", "a".to_owned()), ("HUBBUB__CLUSTER__SECRET_FILE", file("b", b"b"))];
    assert!(refusal(&both).contains("keep one"));
}
