//! What a founder keeps between `init` and its first `serve`: the sealed certificate authority and the first token.

use std::{fs, io, path::Path};

use hubbub_base::failure::Failure;
use hubbub_cluster::control::{Command, Role, Token, TokenId, ca_facts::CaFacts};
use hubbub_disk as disk;
use serde::{Deserialize, Serialize};

use super::files;

const FOUNDING: &str = "founding.json";

/// The token that `init` printed. As in the cluster, only the hash of its secret is kept.
#[derive(Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct FirstToken {
    /// The token's public id.
    pub id: TokenId,
    /// SHA-256 of its secret.
    pub secret_sha256: [u8; 32],
    /// The highest role its holder may take.
    pub role: Role,
    /// How many nodes it admits.
    pub uses: u32,
    /// When it was created, in Unix milliseconds.
    pub made_ms: u64,
    /// When it expires, in Unix milliseconds.
    pub expires_ms: u64,
}

impl std::fmt::Debug for FirstToken {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        write!(f, "FirstToken({})", self.id)
    }
}

impl FirstToken {
    /// The command that creates it.
    #[must_use]
    pub fn command(&self) -> Command {
        let token = Token {
            secret_sha256: self.secret_sha256,
            role: self.role,
            uses_left: self.uses,
            expires_ms: self.expires_ms,
        };
        Command::CreateToken { id: self.id, token, now_ms: self.made_ms }
    }
}

/// The data needed to found the cluster.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct FoundingFile {
    /// The certificate authority: its root and its sealed key.
    pub ca: CaFacts,
    pub token: FirstToken,
}

impl FoundingFile {
    pub(super) fn read(directory: &Path) -> Result<Option<Self>, Failure> {
        let path = directory.join(FOUNDING);
        let Some(text) = files::read_text(&path)? else { return Ok(None) };
        serde_json::from_str(&text).map(Some).map_err(|_| files::damaged(&path))
    }

    pub(super) fn write(&self, directory: &Path) -> Result<(), Failure> {
        let path = directory.join(FOUNDING);
        let bytes = serde_json::to_vec(self).map_err(|error| Failure::Failed(error.to_string()))?;
        files::write_private(&path, &bytes).map_err(|error| files::write_failure(&path, &error))
    }

    pub(super) fn remove(directory: &Path) -> Result<(), Failure> {
        let path = directory.join(FOUNDING);
        match fs::remove_file(&path) {
            Err(error) if error.kind() != io::ErrorKind::NotFound => Err(files::write_failure(&path, &error)),
            Ok(()) | Err(_) => disk::sync_folder_of(&path).map_err(|error| files::write_failure(&path, &error)),
        }
    }
}
