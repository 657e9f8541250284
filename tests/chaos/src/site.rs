//! The installation under test: nodes with their disks and clocks, and the servers around them.

use std::{
    fs,
    path::{Path, PathBuf},
    sync::Arc,
};

use anyhow::{Context as _, Result, ensure};
use hubbub_tests::{
    cluster::{
        lab::Lab,
        members::{Launch, Members},
    },
    file_servers::{Bucket, SECRET_KEY},
    postgres, redis,
};

use self::{disk::Disk, proxy::Proxy, receivers::Receivers};
use crate::{setup::Setup, shell::sh, wait::until};

pub(crate) mod disk;
pub(crate) mod proxy;
pub(crate) mod receivers;

/// The programs under test.
#[derive(Debug, Clone)]
pub(crate) struct Programs {
    pub(crate) current: PathBuf,
    pub(crate) previous: Option<PathBuf>,
}

/// The servers that only a cluster has.
pub(crate) struct Services {
    pub(crate) redis: redis::Server,
    pub(crate) to_redis: Arc<Proxy>,
    pub(crate) to_bucket: Arc<Proxy>,
    _bucket: Bucket,
}

pub(crate) struct Site {
    pub(crate) setup: Setup,
    pub(crate) programs: Programs,
    pub(crate) members: Arc<Members>,
    /// Each node's, and then the database's. There are none on loopback.
    pub(crate) disks: Vec<Disk>,
    pub(crate) receivers: Arc<Receivers>,
    services: Option<Services>,
}

/// The environment variable for a key of the configuration.
pub(crate) fn setting(key: &str, value: impl Into<String>) -> (String, String) {
    (format!("HUBBUB__{}", key.to_uppercase().replace('.', "__")), value.into())
}

impl Site {
    /// Starts everything in the current directory.
    pub(crate) async fn start(setup: Setup, programs: Programs) -> Result<Self> {
        let (nodes, is_loopback) = (setup.nodes(), setup == Setup::Loopback);
        let lab = Lab::open(nodes + 1, is_loopback);
        ensure!(is_loopback || lab.can_cut(), "the lab has no network of its own");
        let receivers = Receivers::start(lab.people()).await?;
        let mut environment = vec![
            setting("listen.url", "http://chat.example"),
            setting("mail.url", format!("smtp://{}?tls=off", receivers.smtp)),
            setting("outgoing.allowed_networks", lab.people().to_string()),
        ];
        let (mut server, mut services, mut disks) = (None, None, Vec::new());
        if setup != Setup::Single {
            server = Some(postgres::Server::start_also_at(lab.can_cut().then(|| lab.database())));
            services = Some(Services::start(&lab, &mut environment).await?);
        }
        if setup == Setup::Secret {
            environment.push(setting("cluster.secret", "the secret of the cluster in the lab"));
        }
        if setup == Setup::Aging {
            // Clients that stay connected have no reason to refresh their tokens while the weeks pass.
            environment.push(setting("auth.refresh_ttl", "365 days"));
        }
        let program = match setup {
            Setup::Mixed => programs.previous.clone().context("name the previous release with --previous")?,
            _ => programs.current.clone(),
        };
        let members = Arc::new(Members::new(lab, nodes, server, &Launch { program, environment }, Path::new("."))?);
        if !is_loopback {
            for node in 0..nodes {
                disks.push(Disk::mount(format!("n{node}"))?);
                members.launch(node).environment.extend(own_clock(node)?);
            }
            disks.extend(members.server.as_deref().map(move_to_disk).transpose()?);
        }
        if matches!(setup, Setup::Single | Setup::Secret) {
            (0..nodes).try_for_each(|node| members.start(node))?;
        } else {
            members.init_and_join().await?;
        }
        Ok(Self { setup, programs, members, disks, receivers, services })
    }

    pub(crate) fn database(&self) -> Result<&postgres::Server> {
        self.members.server.as_deref().context("there is no database")
    }

    pub(crate) fn services(&self) -> Result<&Services> {
        self.services.as_ref().context("a single node has no Redis and no bucket")
    }

    /// Runs SQL in the database, which may be down.
    pub(crate) fn sql(&self, sql: &str) -> Result<String> {
        sh(&format!("timeout 60 psql {} -v ON_ERROR_STOP=1 -Atq <<'SQL'\n{sql}\nSQL", self.database()?.url()))
    }

    pub(crate) fn log(&self, node: usize) -> String {
        String::from_utf8_lossy(&fs::read(self.members.log(node)).unwrap_or_default()).into_owned()
    }

    /// Waits until a node has ended by itself, and returns its exit code.
    pub(crate) async fn exit_code(&self, node: usize) -> Result<Option<i32>> {
        until(60, &format!("n{node} still runs"), || !self.members.runs(node)).await?;
        Ok(self.members.exit(node).and_then(|status| status.code()))
    }
}

impl Services {
    async fn start(lab: &Lab, environment: &mut Vec<(String, String)>) -> Result<Self> {
        let (redis, bucket) = (redis::Server::start(), Bucket::start());
        let (login, address) = redis.url().trim_end_matches("/0").split_once('@').context("the URL of Redis")?;
        let to_redis = Proxy::start(lab.people(), address.parse()?).await?;
        let to_bucket = Proxy::start(lab.people(), bucket.endpoint.trim_start_matches("http://").parse()?).await?;
        environment.extend([
            setting("redis.url", format!("{login}@{}/0", to_redis.address)),
            setting("files.url", "s3://chat/ours"),
            setting("files.endpoint", format!("http://{}", to_bucket.address)),
            setting("files.access_key", "hubbub"),
            setting("files.secret_key", SECRET_KEY),
            setting("files.direct", "false"),
        ]);
        Ok(Self { redis, to_redis, to_bucket, _bucket: bucket })
    }
}

/// Sets a node's wall clock off by `seconds`, within a second.
pub(crate) fn set_clock(node: usize, seconds: i64) -> Result<()> {
    fs::write("clock", format!("{seconds:+}\n"))?;
    Ok(fs::rename("clock", format!("n{node}.clock"))?)
}

/// The environment in which a node's wall clock follows [`set_clock`].
fn own_clock(node: usize) -> Result<[(String, String); 5]> {
    set_clock(node, 0)?;
    let library = sh("ls /usr/lib/*/faketime/libfaketimeMT.so.1").context("install libfaketime")?;
    let variables = [
        ("LD_PRELOAD", library.as_str()),
        ("FAKETIME_TIMESTAMP_FILE", &format!("n{node}.clock")),
        ("FAKETIME_CACHE_DURATION", "0"),
        ("FAKETIME_DONT_FAKE_MONOTONIC", "1"),
        ("NO_FAKE_STAT", "1"),
    ];
    Ok(variables.map(|(name, value)| (name.to_owned(), value.to_owned())))
}

fn move_to_disk(server: &postgres::Server) -> Result<Disk> {
    let data = format!("{}/data", server.place().display());
    server.stop();
    sh(&format!("mv {data} {data}.old"))?;
    let disk = Disk::mount(data.clone())?;
    sh(&format!(
        "cp -a {data}.old/. {data}; rm -r {data}.old; echo 'max_wal_size = 64MB' >>{data}/postgresql.conf; sync -f {data}"
    ))?;
    server.start_again();
    Ok(disk)
}
