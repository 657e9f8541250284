//! Every key of the configuration: declared once, with its meaning, its default and its range.
//!
//! The declaration makes the structs that components receive, and the list from which files,
//! variables and flags are read and the reference is written. A key that is not here does not exist.

mod declaration;

use std::{collections::BTreeMap, net::SocketAddr, time::Duration};

use figment::value::Value;
use hubbub_protocol::limits::HEARTBEAT_MS;

use self::declaration::keys;
use super::{
    log_filter,
    networks::Networks,
    peer_address::{PeerListen, host_port},
    providers::ProviderSettings,
    setting::{Rule, Setting, Size},
    urls,
    values::{self, BackupFiles, Connections, LogFormat, Password, Registration},
};

/// One key.
#[derive(Debug)]
pub struct Key {
    /// Its name, with that of its table: `edge.heartbeat`.
    pub name: &'static str,
    /// What it means, line by line.
    pub meaning: &'static [&'static str],
    /// The name under which a plain number is taken, and the unit of that: `edge.heartbeat_ms`, `ms`.
    pub number: Option<(&'static str, &'static str)>,
    /// What is accepted, in words that follow "must be".
    pub accepts: fn() -> String,
    pub(super) is_secret: bool,
    /// Sets it; `false` when the value is not accepted.
    pub set: fn(&mut NodeConfig, &Value) -> bool,
    toml: fn(&NodeConfig) -> String,
    json: fn(&NodeConfig) -> serde_json::Value,
}

impl Key {
    /// The variable of the environment that sets it.
    #[must_use]
    pub fn variable(&self) -> String {
        variable(self.name)
    }

    /// Its value as TOML, without passwords.
    #[must_use]
    pub fn display(&self, config: &NodeConfig) -> String {
        (self.toml)(config)
    }

    /// Its value for programs, without passwords.
    #[must_use]
    pub fn display_json(&self, config: &NodeConfig) -> serde_json::Value {
        (self.json)(config)
    }
}

/// The variable of the environment that sets `key`.
#[must_use]
pub fn variable(key: &str) -> String {
    format!("{}{}", PREFIX, key.to_uppercase().replace('.', "__"))
}

const ADDRESS: &str = "an address and a port, such as \"127.0.0.1:8080\"";
const LABEL: &str = "a text of at most 64 bytes";
/// Messages quote a path, so it must not be the key itself.
const FILE: Rule<String> =
    Rule::Where("the path of a file, or empty", |path| !path.contains(super::masking::PEM_START));
const WEB_ADDRESS: &str = "empty, or an address such as \"https://files.example\"";
const SWITCH: &str = "true or false";

const fn days(days: u64) -> Duration {
    Duration::from_secs(days * 24 * 3_600)
}

keys! {
    /// Where the node is reached.
    listen: ListenConfig {
        /// Where clients connect.
        /// An address other than loopback lets other machines in: set `listen.tls_cert`, or put TLS in front of it.
        public: SocketAddr = ([127, 0, 0, 1], 8080).into(), Rule::Any(ADDRESS);
        /// The node's name on the internet. It gets a certificate for it by itself, unless `listen.tls_cert` is set.
        /// Moves the defaults of `listen.public` to port 443 and of `listen.http` to port 80, on all addresses.
        domain: String = String::new(),
            Rule::Where("empty, or a name such as \"chat.example\", in lower case ASCII", |name| urls::is_domain(name));
        /// Where plain HTTP is answered by sending people to HTTPS, and where a certificate authority checks the domain.
        http: String = "auto".to_owned(), Rule::Where(
            "\"auto\", \"off\", or an address and a port, such as \"0.0.0.0:80\"",
            |text| matches!(&**text, "auto" | "off") || text.parse::<SocketAddr>().is_ok()
        );
        /// The address at which people reach the node: for links in mails, sign-in providers and passkeys.
        /// Empty is that of `listen.domain`. Set it behind a proxy.
        url: String = String::new(),
            Rule::Where("empty, or an address without a path, such as \"https://chat.example\"", |url| urls::is_origin(url));
        /// File with the certificate for `listen.public` and those between it and a root, in PEM. Empty is no TLS.
        /// It is looked at every 2 s: a renewed one is used without a restart. Turns `auth.cookies_secure` on.
        tls_cert: String = String::new(), FILE;
        /// File with the private key of that certificate, in PEM and without a password.
        /// Not needed if `listen.tls_cert` names one of certbot's folders in `live`.
        tls_key: String = String::new(), FILE;
        /// Where operators read health and metrics. Keep it off the internet.
        admin: SocketAddr = ([127, 0, 0, 1], 8081).into(), Rule::Any(ADDRESS);
    }

    /// How the certificate for `listen.domain` is obtained. Using it accepts the authority's terms. See docs/https.md.
    acme: AcmeSettings {
        /// The directory of the certificate authority.
        directory: String = "https://acme-v02.api.letsencrypt.org/directory".to_owned(),
            Rule::Where("an address that begins with https://", |url| url.starts_with("https://") && urls::is_web_url(url));
        /// A mail address at which the authority may contact the operator.
        email: String = String::new(), Rule::Any("a mail address, or empty");
        /// File with the root certificate that the directory is served under, for an authority of your own.
        ca_file: String = String::new(), FILE;
    }

    /// How clients' connections are treated.
    edge: EdgeSettings {
        /// Time between two heartbeats of a client.
        /// Shorter finds dead clients sooner and costs each of them a frame every time.
        heartbeat: Duration = Duration::from_millis(HEARTBEAT_MS),
            Rule::Within("a time", Duration::from_millis(100), Duration::from_secs(600), "\"30s\""), heartbeat_ms in "ms";
        /// How long an HTTP/1 connection is kept between two requests.
        /// Keep it above the idle timeout of a proxy before the node, which else answers 502 now and then.
        /// While nine tenths of `limits.connections` are in use, idle connections are closed after 75 s.
        idle_timeout: Duration = Duration::from_secs(620),
            Rule::Within("a time", Duration::from_secs(1), days(1), "\"620s\"");
        /// Origins of web pages that may connect, beside the node's own.
        /// Set it when the page is served from another host than the node.
        origins: Vec<String> = Vec::new(), Rule::Any(
            "a list of origins, each with its scheme, such as [\"https://chat.example\"]"
        );
        /// Proxies and balancers before the node: their addresses, or networks that hold nothing else.
        /// They alone are believed when they say who a client is, by `Forwarded`, `X-Forwarded-For` or a PROXY header.
        /// Without it all clients behind one are taken for one, and a stranger's wrong passwords lock them out.
        trusted_proxies: Networks = Networks::default(), Rule::Any(
            "a list of addresses and networks, such as [\"127.0.0.1\", \"10.0.0.0/24\"], and not all addresses there are"
        );
        /// Whether clients and callers are limited in how much they ask. Off is for tests only.
        rate_limits: bool = true, Rule::Any(SWITCH);
        /// Time within which clients are told to come back when the node stops, each at a random part of it.
        /// Longer spares the other nodes a rush, and leaves people without a connection for longer.
        reconnect_after: Duration = Duration::from_secs(1),
            Rule::Within("a time", Duration::ZERO, Duration::from_secs(300), "\"1s\""), reconnect_after_ms in "ms";
    }

    /// How much the node takes on.
    limits: LimitSettings {
        /// Connections of clients at once; the next are answered 503 until one ends.
        /// `"auto"` is what the limit on open files (`ulimit -n`) leaves after a reserve for the node's own.
        /// Each takes one open file, and about 6 KiB of memory while it is silent, 13 with TLS.
        connections: Connections = Connections::Auto,
            Rule::Where("\"auto\", or a number from 1 to 10000000", Connections::is_sensible);
    }

    /// Who may sign in, and for how long.
    auth: AuthSettings {
        /// Who may make an account: anyone, whoever has an invite, or operators alone.
        registration: Registration = Registration::Invite, Rule::Any("\"open\", \"invite\" or \"closed\"");
        /// How long an access token is good for.
        /// Shorter makes a stolen one useless sooner, and clients fetch a new one more often.
        access_ttl: Duration = Duration::from_secs(900),
            Rule::Within("a time", Duration::from_secs(1), Duration::from_secs(900), "\"15min\""), access_ttl_s in "s";
        /// How long a refresh token is good for from its last use: after that a device signs in anew.
        refresh_ttl: Duration = days(30),
            Rule::Within("a time", days(1), days(365), "\"30 days\""), refresh_ttl_days in "days";
        /// Whether cookies are sent over encrypted connections alone.
        /// Turn it on where TLS ends before the node, at something that is not in `edge.trusted_proxies`.
        cookies_secure: bool = false, Rule::Any(SWITCH);
        /// Whether a new password is refused if it is among the 100,000 most common ones.
        refuse_common_passwords: bool = true, Rule::Any(SWITCH);
        /// How long entries stay in the security log.
        log_kept: Duration = days(365), Rule::Within("a time", days(1), days(3_650), "\"365 days\"");
        /// A token for `hubbub drill --url`, where there is no owner's token, as in `helm test`. See docs/drill.md.
        drill_secret: Password = Password::default(),
            Rule::Where("empty, or at least 24 random characters", |secret| !(1..24).contains(&secret.0.len()));
    }

    /// Mail to members. See docs/mail.md.
    mail: MailSettings {
        /// The SMTP server. Empty sends no mail. With a password it is best set by the environment.
        /// smtp:// needs STARTTLS, except on this machine or with `?tls=off`.
        url: String = String::new(), Rule::Where(
            "empty, or a URL as smtp://USER:PASSWORD@HOST:587 or smtps://USER:PASSWORD@HOST:465, with %40 for an @ in \
             the user or the password",
            |url| urls::is_mail_url(url)
        );
        /// The sender. Empty is `hubbub` at the host of the node's address.
        from: String = String::new(), Rule::Where(
            "empty, or a sender such as \"Lab <chat@lab.example>\"",
            |from| from.is_empty() || from.parse::<lettre::message::Mailbox>().is_ok()
        );
        /// File with a root certificate that the server is trusted under, beside those of the system.
        ca_file: String = String::new(), FILE;
        /// How long somebody is away before they get a digest, and the least time between two.
        digest_after: Duration = days(1), Rule::Within("a time", Duration::from_secs(1), days(30), "\"1 day\"");
    }

    /// Where everything is kept.
    store: StoreConfig {
        /// The store: the embedded one, in the data directory, or a PostgreSQL database.
        /// Of several hosts, as HOST:PORT,HOST:PORT, the primary is used.
        /// A URL with a password is best set by the environment: a command line is seen by all users of a machine.
        url: String = "sqlite".to_owned(),
            Rule::Where(
                "\"sqlite\", or a URL as postgres://USER:PASSWORD@HOST:PORT/DATABASE, as psql takes it",
                |url| urls::is_store_url(url)
            );
        /// Connections to PostgreSQL that append messages, each for its share of the shards.
        /// One carries tens of thousands of messages a second, and a commit for many rooms costs less than many commits;
        /// more keep a slow disk of the server's busy.
        lanes: u8 = 1, Rule::Within("a number", 1, 64, "1");
        /// Connections to PostgreSQL that read.
        /// The server's `max_connections` must allow for lanes, readers and writers of all nodes.
        readers: u8 = 8, Rule::Within("a number", 1, 128, "8");
        /// Connections to PostgreSQL that write accounts, memberships and the like.
        writers: u8 = 4, Rule::Within("a number", 1, 64, "4");
        /// Power of two of the shards that rooms are spread over: 6 makes 64.
        /// Fixed once there is data. More let a larger cluster share the work evenly.
        shard_bits: u8 = 6, Rule::Within("a number", 0, 16, "6");
        /// Free space on the data directory's disk below which `/readyz` says so and the log warns.
        /// Sends fail when the disk is full; this is the time to make room before.
        space_min: Size = Size(64 << 20), Rule::Within("a size", Size(0), Size(1 << 40), "\"64 MiB\"");
    }

    /// Backups that the node makes of its store; in a cluster one node makes them. See docs/backups.md.
    backup: BackupSettings {
        /// The folder that keeps them, on this machine; `hubbub backup create` and `list` use it too. Empty makes none.
        folder: String = String::new(), Rule::Any("the path of a folder, or empty");
        /// Time from one to the next.
        every: Duration = days(1), Rule::Within("a time", Duration::from_secs(60), days(365), "\"24h\"");
        /// Time of day, in UTC, at which they are made; `every` then counts in whole days.
        /// Empty is as soon as `every` has passed.
        at: String = String::new(), Rule::Where(
            "empty, or a time of day such as \"03:00\"",
            |text| text.is_empty() || values::time_of_day(text).is_some()
        );
        /// How many are kept: the oldest are removed once a new one is whole.
        keep: u8 = 7, Rule::Within("a number", 1, 250, "7");
        /// File with a passphrase on its first line that seals them. Empty leaves them open to whoever can read them.
        passphrase_file: String = String::new(), FILE;
        /// Whether a backup holds the bytes of uploaded files ("include") or only their hashes ("name").
        /// "auto" includes those of a folder, and names those of a bucket.
        files: BackupFiles = BackupFiles::Auto, Rule::Any("\"auto\", \"include\" or \"name\"");
        /// A command for the shell after each one, with the file as `$1`: to copy it to another machine.
        command: String = String::new(), Rule::Any("a command, or empty");
        /// How long it may take; it is ended after that.
        command_within: Duration = Duration::from_secs(3_600),
            Rule::Within("a time", Duration::from_secs(1), days(7), "\"1h\"");
    }

    /// Uploaded files: where they are kept, their limits, and virus scanning. See docs/files.md.
    files: FileSettings {
        /// Where they are kept: a folder, or a bucket with an optional prefix. Empty is `files` in the data directory.
        /// All nodes of a cluster need the same bucket, or a folder that they share.
        url: String = String::new(), Rule::Where(
            "empty, the path of a folder, or s3://BUCKET/PREFIX", |url| urls::is_files_url(url)
        );
        /// The address of the bucket's server. Empty is Amazon S3.
        endpoint: String = String::new(), Rule::Where(WEB_ADDRESS, |url| urls::is_web_url(url));
        /// The bucket's region. Empty means AWS_REGION, or else AWS_DEFAULT_REGION, or else us-east-1.
        region: String = String::new(), Rule::Where(LABEL, |text| text.len() <= 64);
        /// The id of the key for the bucket. Empty uses the AWS role that the environment names.
        access_key: String = String::new(), Rule::Any("a text");
        /// That key. It is best set by the environment.
        secret_key: Password = Password::default(), Rule::Any("a text");
        /// Whether clients upload to and download from the bucket themselves, which needs its CORS rules to allow that.
        /// Off passes all bytes through the node, for a bucket that clients cannot reach.
        direct: bool = true, Rule::Any(SWITCH);
        /// The address of a CDN that files are delivered through. Its origin is the nodes or, with a CloudFront key,
        /// the bucket.
        cdn_url: String = String::new(), Rule::Where(WEB_ADDRESS, |url| urls::is_web_url(url));
        /// The id of a public key that the CloudFront distribution trusts.
        cloudfront_key_id: String = String::new(), Rule::Where(
            "letters and digits, or empty", |id| id.bytes().all(|byte| byte.is_ascii_alphanumeric())
        );
        /// File with the private half of that RSA key, in PEM.
        cloudfront_key_file: String = String::new(), FILE;
        /// The largest file.
        size_max: Size = Size(2 << 30), Rule::Within("a size", Size(1), Size(5 << 30), "\"2 GiB\"");
        /// The size of all files of one person. 0 is no limit.
        user_quota: Size = Size(10 << 30), Rule::Within("a size", Size(0), Size(1 << 60), "\"10 GiB\"");
        /// The size of all files in the messages of one community. 0 is no limit.
        community_quota: Size = Size(100 << 30), Rule::Within("a size", Size(0), Size(1 << 60), "\"100 GiB\"");
        /// How long a file that nothing uses is kept: one that was never sent, or whose messages were deleted.
        /// A backup that only names its files can be restored whole for this long.
        unused_for: Duration = days(1), Rule::Within("a time", Duration::from_secs(60), days(365), "\"1 day\"");
        /// Processes that decode pictures at once. Each may take 1 GiB of memory; a phone's photo takes a tenth of that.
        decoders: u8 = 2, Rule::Within("a number", 1, 64, "2");
        /// Where clamd listens. Empty scans nothing.
        scanner: String = String::new(), Rule::Where(
            "empty, the path of a socket, or a host and a port, such as \"127.0.0.1:3310\"",
            |text| text.is_empty() || text.starts_with('/') || host_port(text).is_ok()
        );
        /// The largest file that is scanned; at most clamd's `StreamMaxLength` and `MaxFileSize`. Larger ones are refused.
        scan_size_max: Size = Size(25 << 20), Rule::Within("a size", Size(1), Size(2 << 30), "\"25 MiB\"");
        /// Whether larger files are accepted without a scan instead.
        accept_unscanned: bool = false, Rule::Any(SWITCH);
        /// How long one scan may take.
        scan_within: Duration = Duration::from_secs(120),
            Rule::Within("a time", Duration::from_secs(1), Duration::from_secs(3_600), "\"2min\"");
        /// Scans at once.
        scans: u8 = 2, Rule::Within("a number", 1, 16, "2");
    }

    /// A Redis that all nodes of a cluster share. The cluster is as right without it, and does more work.
    redis: RedisSettings {
        /// Where it is. Empty is none.
        /// With it rate limits count over all nodes, and the newest page of a room and clients that come back cost the
        /// store less. It holds texts of messages for an hour: give it a password and a network of your own.
        url: String = String::new(), Rule::Where(
            "empty, or a URL as redis://USER:PASSWORD@HOST:PORT/NUMBER; TLS (rediss://) is not spoken, so use a network \
             of your own or a tunnel",
            |url| urls::is_cache_url(url)
        );
    }

    /// How the node is one of a cluster. Without `cluster.secret`, `hubbub init` or `hubbub join` none of it is used.
    cluster: ClusterSettings {
        /// Nodes with the same secret and the same database form a cluster by themselves. Use 32 random characters.
        secret: Password = Password::default(), Rule::Any("a text");
        /// Where other nodes, and nodes that join, connect: UDP.
        /// `"auto"` is the port that they are told, on all addresses of this machine; on that address alone when it
        /// leads to this machine from here only, such as 127.0.0.1. Only nodes with a certificate get further.
        listen: PeerListen = PeerListen::Auto,
            Rule::Any("\"auto\", or an address and a port, such as \"0.0.0.0:7400\"");
        /// Where other nodes reach this one, as host and port.
        /// Empty is what was said to `init` or `join`. Behind address translation it is the outer address.
        advertise: String = String::new(),
            Rule::Where(
                "empty, or a host and a port, such as \"chat-1.internal:7400\"",
                |text| text.is_empty() || host_port(text).is_ok()
            );
        /// The name with which the node joins. Empty is the name of the machine.
        name: String = String::new(), Rule::Where(LABEL, |text| text.len() <= 64);
        /// What fails together: a rack, a zone. Voters are spread over zones. Read when the node joins.
        zone: String = String::new(), Rule::Where(LABEL, |text| text.len() <= 64);
        /// Where the zone is. With `cluster.other_region`, only the nodes of the active region serve.
        region: String = String::new(), Rule::Where(LABEL, |text| text.len() <= 64);
        /// The database of the other region, if there are two. See docs/regions.md.
        other_region: String = String::new(), Rule::Where(
            "empty, or a URL like that of `store.url`",
            |url| url.is_empty() || url != urls::EMBEDDED && urls::is_store_url(url)
        );
        /// Shares of the work that the node takes: a node of 2 gets twice the shards of a node of 1. Read when the node
        /// joins.
        capacity: u8 = 1, Rule::Within("a number", 1, 250, "1");
    }

    /// Finding messages by their words.
    search: SearchSettings {
        /// Whether the node keeps an index of all messages, and answers searches.
        /// Off spares a small machine the work and the disk. In a cluster all nodes are set alike.
        enabled: bool = true, Rule::Any(SWITCH);
    }

    /// Requests to addresses that users give, such as those of Web Push.
    outgoing: OutgoingSettings {
        /// Private or local networks that such requests may reach, as for a push service of your own.
        /// Every user can then make the node send requests there.
        allowed_networks: Networks = Networks::default(), Rule::Any(
            "a list of addresses and networks, such as [\"10.0.0.7\"], and not all addresses there are"
        );
        /// Whether rooms may have previews of links, for which the node fetches the linked pages.
        link_previews: bool = true, Rule::Any(SWITCH);
    }

    /// What the node measures, for `/metrics`.
    metrics: MetricSettings {
        /// Whether requests and deliveries are counted and timed.
        /// Off is for those who want to see what that costs. What costs nothing to tell is told in any case.
        enabled: bool = true, Rule::Any(SWITCH);
    }

    /// What the node says of itself, on standard error.
    log: LogConfig {
        /// Levels by module: `error`, `warn`, `info`, `debug` or `trace`. The first is for all other modules of Hubbub;
        /// libraries warn at most, until they are named.
        /// `hubbub log-level` changes them while the node runs.
        filter: String = "info".to_owned(),
            Rule::Where("levels by module, such as \"info,hubbub_actors=debug\"", |text| log_filter::filter(text).is_ok());
        /// Lines for people, or one JSON object a line for programs.
        format: LogFormat = LogFormat::Human, Rule::Any("\"human\" or \"json\"");
    }
}

/// What variables of the environment begin with, before the table.
pub const PREFIX: &str = "HUBBUB__";
