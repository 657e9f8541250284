//! One server of a URL, and how to reach it with at least the protection that libpq would give.
//!
//! The driver's TLS always trusts the public authorities and cannot bind to the channel, so it is never used. We open
//! and authenticate a connection ourselves and relay it to the driver. Only where that adds nothing, in plain text to a
//! server that has no pooler, does the driver connect by itself.

mod certificate;
mod files;
mod login;
mod parameters;
mod pooler;
mod relay;
mod scram;
mod socket;
mod syntax;
mod tls;

use std::{
    fmt,
    net::IpAddr,
    sync::{
        Arc,
        atomic::{AtomicBool, Ordering},
    },
    time::{Duration, Instant},
};

use futures_util::future::BoxFuture;
use percent_encoding::{NON_ALPHANUMERIC, utf8_percent_encode};
use sqlx::{Connection as _, PgConnection, postgres::PgConnectOptions};

use self::{login::Channel, parameters::Parameters, socket::Stream};

pub(super) use self::{
    pooler::{NO_SESSION, SHARES_SESSIONS},
    syntax::without_scheme,
    tls::WITHOUT_TLS,
};

/// Short enough that a caller gets a result within five seconds, whatever the server does.
const CONNECT_TIMEOUT: Duration = Duration::from_secs(4);
/// The range of `connect_timeout` in seconds. The minimum is libpq's.
const TIMEOUT_RANGE: (u32, u32) = (2, 60);
/// Prepared statements kept by a connection; there are about 80 different ones.
const STATEMENTS_MAX: usize = 200;
/// Parameters that the driver would ignore on a connection in plain text.
const BEYOND_DRIVER: [&str; 7] = [
    "require_auth",
    "requirepeer",
    "channel_binding",
    "keepalives_idle",
    "keepalives_interval",
    "keepalives_count",
    "tcp_user_timeout",
];

/// One server. Clones share what is known about it.
#[derive(Clone)]
pub(super) struct Endpoint {
    /// With this server's `host`, `hostaddr`, `port` and `password`.
    pub(super) parameters: Parameters,
    /// Its host is the one to dial.
    pub(super) options: PgConnectOptions,
    /// Whether no pooler was seen, and no attempt has failed since.
    is_unpooled: Arc<AtomicBool>,
}

/// How a connection came about.
enum Way {
    Direct,
    /// Holds the process id that the other end announced.
    Relayed(Option<i32>),
}

impl Endpoint {
    /// The servers of a URL; at least one.
    pub(super) fn all_of(url: &str) -> Result<Vec<Self>, String> {
        let shared = Parameters::of_url(url)?;
        let [hosts, addresses, ports] =
            ["host", "hostaddr", "port"].map(|name| shared.get(name).unwrap_or("").split(',').collect::<Vec<_>>());
        let count = hosts.len().max(addresses.len());
        if hosts != [""] && addresses != [""] && hosts.len() != addresses.len() {
            return Err("`hostaddr` must list one address for each host".to_owned());
        }
        if ports.len() != 1 && ports.len() != count {
            return Err("`port` must be one number, or one for each host".to_owned());
        }
        let server = |at: usize| [&hosts, &addresses, &ports].map(|list| list[at % list.len()]);
        (0..count).map(|at| Self::new(shared.clone(), server(at))).collect()
    }

    fn new(mut parameters: Parameters, [host, address, port]: [&str; 3]) -> Result<Self, String> {
        if !address.is_empty() && address.parse::<IpAddr>().is_err() {
            return Err("`hostaddr` must be an IP address".to_owned());
        }
        // Only a URL gives the driver `options` unchanged. With a password, it leaves the password file to us.
        let raw =
            parameters.get("options").map(|raw| format!("&options={}", utf8_percent_encode(raw, NON_ALPHANUMERIC)));
        let defaults = format!("postgres://?sslmode=disable&password={}", raw.unwrap_or_default());
        let defaults: PgConnectOptions = defaults.parse().map_err(|_| syntax::unreadable())?;
        let port = match port.trim().parse::<u16>() {
            Ok(port @ 1..) => port,
            _ if port.is_empty() => defaults.get_port(),
            _ => return Err(format!("`port` is no number from 1 to 65535, so {}", syntax::unreadable())),
        };
        let host = [host, address].into_iter().find(|name| !name.is_empty());
        let host = host.unwrap_or_else(|| usual_host(port, &parameters));
        let user = parameters.get("user").map(str::to_owned).or_else(own_name);
        let user = user.unwrap_or_else(|| defaults.get_username().to_owned());
        let (number, database) = (port.to_string(), parameters.get("dbname"));
        let filed = |host: &str| {
            files::password(parameters.get("passfile"), [host, &number, database.unwrap_or(&user), &user])
        };
        let password = match parameters.get("password") {
            Some(password) => Some(password.to_owned()),
            None if SOCKET_FOLDERS.contains(&host) => filed("localhost").or_else(|| filed(host)),
            None => filed(host),
        };
        let password = password.unwrap_or_default();
        let options = database
            .into_iter()
            .fold(defaults, PgConnectOptions::database)
            .host(if address.is_empty() { host } else { address })
            .port(port)
            .username(&user)
            .password(&password)
            // PgBouncer refuses it, and numbers travel in binary anyway.
            .extra_float_digits(None::<i8>)
            .statement_cache_capacity(STATEMENTS_MAX);
        for (name, value) in
            [("host", host), ("hostaddr", address), ("port", &*number), ("user", &*user), ("password", &*password)]
        {
            parameters.set(name, value);
        }
        Ok(Self { parameters, options, is_unpooled: Arc::default() })
    }

    pub(super) fn is_socket(&self) -> bool {
        self.options.get_host().starts_with(['/', '@'])
    }

    /// How long connecting may take.
    pub(super) fn timeout(&self) -> Duration {
        let seconds =
            self.parameters.number("connect_timeout").map(|given| given.clamp(TIMEOUT_RANGE.0, TIMEOUT_RANGE.1));
        seconds.map_or(CONNECT_TIMEOUT, |seconds| Duration::from_secs(seconds.into()))
    }

    /// A connection with a server session of its own.
    pub(super) fn connect(&self) -> BoxFuture<'_, Result<PgConnection, sqlx::Error>> {
        Box::pin(async move {
            let begun = Instant::now();
            let opened = self.open().await;
            let (mut connection, way) = opened.inspect_err(|_| self.is_unpooled.store(false, Ordering::Relaxed))?;
            if let Way::Relayed(announced) = way {
                // Ends before the caller's timeout, which could not name the pooler.
                let is_pooled = pooler::is_between(&mut connection, announced, self.timeout() * 3 / 4).await?;
                self.is_unpooled.store(!is_pooled, Ordering::Relaxed);
                if is_pooled {
                    let another = Box::pin(async { self.open().await.map(|(connection, _)| connection) });
                    pooler::ensure_own_session(&mut connection, another, begun.elapsed()).await?;
                }
            }
            pooler::ensure_own_statements(&mut connection).await?;
            Ok(connection)
        })
    }

    /// With `allow` and `prefer`, a server that rejects one kind of connection is offered the other. Unlike libpq, we
    /// never fall back to plain text because of a bad certificate or password.
    fn open(&self) -> BoxFuture<'_, Result<(PgConnection, Way), sqlx::Error>> {
        Box::pin(async move {
            let mode = if self.is_socket() { "disable" } else { self.parameters.sslmode() };
            let asks_tls = !matches!(mode, "disable" | "allow");
            match Box::pin(self.attempt(asks_tls)).await {
                Err(sqlx::Error::Database(first))
                    if mode == "allow" || (mode == "prefer" && first.code().as_deref() == Some("28000")) =>
                {
                    Box::pin(self.attempt(!asks_tls)).await.map_err(|second| match second {
                        sqlx::Error::Database(second) if second.code() == first.code() => {
                            sqlx::Error::Database(first)
                        }
                        other => other,
                    })
                }
                done => done,
            }
        })
    }

    async fn attempt(&self, asks_tls: bool) -> Result<(PgConnection, Way), sqlx::Error> {
        let (host, port, parameters) = (self.options.get_host(), self.options.get_port(), &self.parameters);
        let mut declined = None;
        if asks_tls {
            let mut stream = socket::tcp(host, port, parameters).await?;
            if tls::is_offered(&mut stream, parameters).await? {
                let (stream, channel) = Box::pin(tls::handshake(stream, parameters)).await?;
                return self.relayed(Box::new(stream), channel).await;
            }
            declined = Some(stream);
        }
        if self.suits_driver() {
            drop(declined);
            return Ok((Box::pin(PgConnection::connect_with(&self.options)).await?, Way::Direct));
        }
        let stream: Box<dyn Stream> = match declined {
            Some(stream) => Box::new(stream),
            None if self.is_socket() => Box::new(socket::unix(host, port, parameters).await?),
            None => Box::new(socket::tcp(host, port, parameters).await?),
        };
        self.relayed(stream, Channel(None)).await
    }

    /// Whether the driver's own connection in plain text is as good as ours. It rejects some names and passwords.
    fn suits_driver(&self) -> bool {
        let is_plain = |text: &str| text.bytes().all(|byte| byte.is_ascii_graphic());
        self.is_unpooled.load(Ordering::Relaxed)
            && BEYOND_DRIVER.iter().all(|name| self.parameters.get(name).is_none())
            && ["user", "password"].iter().all(|name| self.parameters.get(name).is_none_or(is_plain))
            && !self.options.get_username().contains(',')
            && !self.options.get_host().starts_with('@')
    }

    async fn relayed(&self, stream: Box<dyn Stream>, channel: Channel) -> Result<(PgConnection, Way), sqlx::Error> {
        let (connection, announced) = relay::connect(stream, &channel, &self.options, &self.parameters).await?;
        Ok((connection, Way::Relayed(announced)))
    }
}

/// Where builds of PostgreSQL put their sockets.
const SOCKET_FOLDERS: [&str; 3] = ["/var/run/postgresql", "/private/tmp", "/tmp"];

/// The host of a URL that names none.
fn usual_host(port: u16, parameters: &Parameters) -> &'static str {
    let has_socket = |folder: &&str| std::path::Path::new(&format!("{folder}/.s.PGSQL.{port}")).exists();
    // Over TCP, nobody could tell who the peer is.
    let otherwise = if parameters.get("requirepeer").is_some() { SOCKET_FOLDERS[0] } else { "localhost" };
    SOCKET_FOLDERS.into_iter().find(has_socket).unwrap_or(otherwise)
}

/// The user of a URL that names none. The driver would say "anonymous".
fn own_name() -> Option<String> {
    let id = rustix::process::geteuid().as_raw().to_string();
    let users = std::fs::read_to_string("/etc/passwd").unwrap_or_default();
    let own = users.lines().find(|line| line.split(':').nth(2) == Some(id.as_str()));
    own.and_then(|line| line.split(':').next()).map(str::to_owned).or_else(|| std::env::var("USER").ok())
}

/// HOST:PORT as in a URL.
impl fmt::Display for Endpoint {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let (host, port) = (self.options.get_host(), self.options.get_port());
        if self.is_socket() {
            write!(f, "{}:{port}", host.replace('/', "%2F").replace(':', "%3A").replace('@', "%40"))
        } else if host.contains(':') {
            write!(f, "[{host}]:{port}")
        } else {
            write!(f, "{host}:{port}")
        }
    }
}

impl fmt::Debug for Endpoint {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "Endpoint({self})")
    }
}
