//! Stands between the driver and the server until a session is ready.
//!
//! The driver would answer any request for the password. Here `require_auth` and `channel_binding` are checked before
//! it sees one, and SCRAM is answered in its place, since it cannot bind to the channel.

use std::io;

use tokio::io::{AsyncReadExt as _, AsyncWriteExt as _};

use super::{
    parameters::Parameters,
    scram::{self, Binding, Exchange},
    socket::{Stream, refusal},
};

/// The longest message before a session is ready; the server's own limit for a password is the same.
const MESSAGE_BYTES_MAX: usize = 64 << 10;

/// The server's authentication requests.
const OK: i32 = 0;
const CLEARTEXT: i32 = 3;
const MD5: i32 = 5;
const SASL: i32 = 10;
const SASL_CONTINUE: i32 = 11;
const SASL_FINAL: i32 = 12;

/// The hash of the server's certificate, if the connection has one to bind to.
pub(super) struct Channel(pub(super) Option<Vec<u8>>);

enum Stage {
    Begun,
    ScramBegun(Exchange),
    /// Holds the message by which the server must prove that it knows the password.
    ScramAnswered(String),
    Answered,
    Accepted,
}

/// Relays until the server is ready or has refused. Returns the process id that it announced.
pub(super) async fn log_in(
    driver: &mut dyn Stream,
    server: &mut dyn Stream,
    channel: &Channel,
    parameters: &Parameters,
) -> Result<Option<i32>, sqlx::Error> {
    let startup = read(driver).await?;
    write(server, b"", &startup).await?;
    let (mut stage, mut process) = (Stage::Begun, None);
    loop {
        let (tag, body) = (server.read_u8().await?, read(server).await?);
        let number = body.first_chunk::<4>().copied().map(i32::from_be_bytes);
        if tag != b'R' {
            if !matches!(stage, Stage::Accepted) && !matches!(tag, b'E' | b'N') {
                return Err(out_of_order());
            }
            write(driver, &[tag], &body).await?;
            match tag {
                b'E' | b'Z' => return Ok(process),
                b'K' => process = number,
                _ => {}
            }
            continue;
        }
        let text = String::from_utf8_lossy(body.get(4..).unwrap_or_default());
        let offers = |mechanism: &str| text.split('\0').any(|offered| offered == mechanism);
        stage = match (stage, number) {
            (Stage::Begun, Some(OK)) => {
                permit(parameters, "none", false)?;
                Stage::Accepted
            }
            (Stage::Begun, Some(request @ (CLEARTEXT | MD5))) => {
                permit(parameters, if request == MD5 { "md5" } else { "password" }, false)?;
                write(driver, b"R", &body).await?;
                let (tag, answer) = (driver.read_u8().await?, read(driver).await?);
                write(server, &[tag], &answer).await?;
                Stage::Answered
            }
            (Stage::Begun, Some(SASL)) if offers(scram::PLAIN) || offers(scram::BOUND) => {
                let binding = match channel.0.as_ref().filter(|_| !parameters.is("channel_binding", "disable")) {
                    Some(hash) if offers(scram::BOUND) => Binding::To(hash.clone()),
                    Some(_) => Binding::NotOffered,
                    None => Binding::Impossible,
                };
                permit(parameters, "scram-sha-256", matches!(binding, Binding::To(_)))?;
                let exchange = Exchange::new(binding);
                write(server, b"p", &exchange.first()).await?;
                Stage::ScramBegun(exchange)
            }
            (Stage::Begun, _) => {
                return Err(refusal(
                    "the server asks for Kerberos, SSPI or OAuth: allow scram-sha-256 or cert in its pg_hba.conf",
                ));
            }
            (Stage::ScramBegun(exchange), Some(SASL_CONTINUE)) => {
                let (password, challenge) = (parameters.get("password").unwrap_or("").to_owned(), text.to_string());
                let answered = tokio::task::spawn_blocking(move || exchange.answer(&password, &challenge)).await;
                let (answer, proof) = answered.map_err(io::Error::other)?.ok_or_else(out_of_order)?;
                write(server, b"p", answer.as_bytes()).await?;
                Stage::ScramAnswered(proof)
            }
            (Stage::ScramAnswered(proof), Some(SASL_FINAL)) if text == proof => Stage::Answered,
            (Stage::Answered, Some(OK)) => Stage::Accepted,
            _ => return Err(out_of_order()),
        };
        if matches!(stage, Stage::Accepted) {
            write(driver, b"R", &body).await?;
        }
    }
}

fn permit(parameters: &Parameters, method: &str, is_bound: bool) -> Result<(), sqlx::Error> {
    if !parameters.allows(method) {
        return Err(refusal(format!(
            "the server authenticates by `{method}`, which `require_auth` forbids: change that, or its pg_hba.conf"
        )));
    }
    if parameters.is("channel_binding", "require") && !is_bound {
        return Err(refusal(
            "`channel_binding=require` needs TLS and a server with SCRAM-SHA-256-PLUS: set that up, or remove it",
        ));
    }
    Ok(())
}

fn out_of_order() -> sqlx::Error {
    refusal("the server does not authenticate as PostgreSQL does: check the host and the port")
}

/// Reads a length, which counts itself, and the body after it.
async fn read(from: &mut dyn Stream) -> Result<Vec<u8>, sqlx::Error> {
    let length = (from.read_u32().await? as usize).checked_sub(4).filter(|length| *length <= MESSAGE_BYTES_MAX);
    let mut body = vec![0; length.ok_or_else(out_of_order)?];
    from.read_exact(&mut body).await?;
    Ok(body)
}

async fn write(to: &mut dyn Stream, tag: &[u8], body: &[u8]) -> io::Result<()> {
    let length = u32::try_from(body.len() + 4).map_err(io::Error::other)?.to_be_bytes();
    to.write_all(&[tag, length.as_slice(), body].concat()).await?;
    to.flush().await
}

#[cfg(test)]
mod tests {
    use tokio::io::duplex;

    use super::*;

    #[tokio::test]
    async fn server_that_skips_a_required_step_never_reaches_the_driver() {
        let sasl: (u8, &[u8]) = (b'R', b"\0\0\0\x0aSCRAM-SHA-256-PLUS\0\0");
        let ok: (u8, &[u8]) = (b'R', b"\0\0\0\0");
        let ready: (u8, &[u8]) = (b'Z', b"I");
        let cleartext: (u8, &[u8]) = (b'R', b"\0\0\0\x03");
        for query in ["channel_binding=require", "require_auth=scram-sha-256", "require_auth=!none,!password"] {
            let parameters = Parameters::of_url(&format!("postgres://ada:x@db/chat?{query}")).expect("a URL");
            for script in [vec![ok], vec![ready], vec![cleartext], vec![sasl, ok], vec![sasl, cleartext]] {
                let ((mut driver, mut near), (mut server, mut far)) = (duplex(1_024), duplex(1_024));
                write(&mut driver, b"", b"startup").await.expect("room");
                for (tag, body) in &script {
                    write(&mut server, &[*tag], body).await.expect("room");
                }
                let done = log_in(&mut near, &mut far, &Channel(Some(vec![1; 32])), &parameters).await;
                drop(near);
                assert!(done.is_err() && driver.read_u8().await.is_err(), "{query}: {script:?}");
            }
        }
    }
}
