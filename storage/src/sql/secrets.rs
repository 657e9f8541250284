//! [`SecretStore`] for the SQL databases.

use async_trait::async_trait;

use super::{Database, columns::Columns as _, select::from, statement::Statement};
use crate::{error::StoreError, secrets::SecretStore};

const ADD: &str = "INSERT INTO secret (name, bytes) VALUES ($1, $2) ON CONFLICT (name) DO NOTHING";

fn secret_or(name: &str, fresh: &[u8]) -> Vec<Statement> {
    let find = Statement::of("SELECT bytes FROM secret WHERE name = $1").bind(name);
    vec![Statement::of(ADD).bind(name).bind(fresh), find]
}

#[async_trait]
impl<D: Database> SecretStore for D {
    async fn secret_or(&self, name: &str, fresh: &[u8]) -> Result<Vec<u8>, StoreError> {
        let written = self.write("a secret", secret_or(name, fresh)).await?;
        Ok(written.rows.first().map(|row| row.bytes(0).to_vec()).unwrap_or_default())
    }

    async fn put_secret(&self, name: &str, bytes: &[u8]) -> Result<(), StoreError> {
        let put =
            from("INSERT INTO secret (name, bytes) VALUES ($1, $2) ON CONFLICT (name) DO UPDATE SET bytes = $2");
        self.write("a secret", vec![put.bind(name).bind(bytes)]).await.map(drop)
    }

    async fn swap_secret(&self, name: &str, before: Option<&[u8]>, after: &[u8]) -> Result<bool, StoreError> {
        let swap = match before {
            Some(before) => from("UPDATE secret SET bytes = $2 WHERE name = $1 AND bytes = $3")
                .bind(name)
                .bind(after)
                .bind(before),
            None => from(ADD).bind(name).bind(after),
        };
        Ok(self.write("a secret", vec![swap]).await?.affected > 0)
    }

    async fn secret(&self, name: &str) -> Result<Option<Vec<u8>>, StoreError> {
        let found = self.read("a secret", from("SELECT bytes FROM secret WHERE name = $1").bind(name)).await?;
        Ok(found.first().map(|row| row.bytes(0).to_vec()))
    }

    async fn delete_secret(&self, name: &str) -> Result<bool, StoreError> {
        let forget = from("DELETE FROM secret WHERE name = $1").bind(name);
        Ok(self.write("a secret", vec![forget]).await?.affected > 0)
    }
}
