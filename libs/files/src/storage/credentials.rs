//! Where the keys for a bucket come from: the settings, or a role that AWS's environment variables name.
//!
//! # Invariants
//!
//! * Only a service named by a variable is contacted. Every source is fully configured, because `object_store` would
//!   otherwise fall back on the instance metadata address.

use object_store::aws::{AmazonS3Builder, AmazonS3ConfigKey as Key};

/// The sources in the order of AWS's SDKs, each with its required and optional variables.
type Variables = &'static [(&'static str, Key)];
const SOURCES: [(Variables, Variables); 5] = [
    (
        &[("AWS_ACCESS_KEY_ID", Key::AccessKeyId), ("AWS_SECRET_ACCESS_KEY", Key::SecretAccessKey)],
        &[("AWS_SESSION_TOKEN", Key::Token)],
    ),
    (
        &[("AWS_WEB_IDENTITY_TOKEN_FILE", Key::WebIdentityTokenFile), ("AWS_ROLE_ARN", Key::RoleArn)],
        &[("AWS_ROLE_SESSION_NAME", Key::RoleSessionName), ("AWS_ENDPOINT_URL_STS", Key::StsEndpoint)],
    ),
    (&[("AWS_CONTAINER_CREDENTIALS_RELATIVE_URI", Key::ContainerCredentialsRelativeUri)], &[]),
    (
        &[
            ("AWS_CONTAINER_CREDENTIALS_FULL_URI", Key::ContainerCredentialsFullUri),
            ("AWS_CONTAINER_AUTHORIZATION_TOKEN_FILE", Key::ContainerAuthorizationTokenFile),
        ],
        &[],
    ),
    (&[("AWS_EC2_METADATA_SERVICE_ENDPOINT", Key::MetadataEndpoint)], &[]),
];

/// One complete source of keys.
#[derive(Clone)]
pub struct Credentials(Vec<(Key, String)>);

impl std::fmt::Debug for Credentials {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        f.debug_struct("Credentials").finish_non_exhaustive()
    }
}

impl Credentials {
    /// Long-lived keys.
    #[must_use]
    pub fn of_keys(access_key: &str, secret_key: &str) -> Self {
        Self(vec![(Key::AccessKeyId, access_key.to_owned()), (Key::SecretAccessKey, secret_key.to_owned())])
    }

    /// The first source whose variables are all set.
    pub fn of_environment(variable: impl Fn(&str) -> Option<String>) -> Option<Self> {
        let read = |(name, key): &(&str, Key)| {
            let value = variable(name).filter(|value| !value.is_empty())?;
            Some((*key, if *key == Key::MetadataEndpoint { value.trim_end_matches('/').to_owned() } else { value }))
        };
        SOURCES.iter().find_map(|(required, optional)| {
            let required: Vec<_> = required.iter().map(read).collect::<Option<_>>()?;
            Some(Self(required.into_iter().chain(optional.iter().filter_map(read)).collect()))
        })
    }

    pub(super) fn builder(&self) -> AmazonS3Builder {
        self.0.iter().fold(AmazonS3Builder::new(), |builder, (key, value)| builder.with_config(*key, value))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    /// No request is made here.
    #[test]
    fn only_fully_configured_source_is_used() {
        let keys = |set: &[&str]| {
            let found = Credentials::of_environment(|name| set.contains(&name).then(|| "value".to_owned()));
            found.map(|found| found.0.into_iter().map(|(key, _)| key).collect::<Vec<_>>())
        };
        for incomplete in ["AWS_REGION", "AWS_ACCESS_KEY_ID", "AWS_ROLE_ARN", "AWS_CONTAINER_CREDENTIALS_FULL_URI"]
        {
            assert_eq!(keys(&[incomplete]), None, "{incomplete}");
        }
        assert_eq!(
            keys(&["AWS_EC2_METADATA_SERVICE_ENDPOINT", "AWS_ROLE_ARN", "AWS_WEB_IDENTITY_TOKEN_FILE"]),
            Some(vec![Key::WebIdentityTokenFile, Key::RoleArn])
        );
    }
}
