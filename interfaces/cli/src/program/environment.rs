//! Environment variables that substitute for flags. An empty variable counts as unset, and a flag overrides a
//! variable that conflicts with it. A secret's variable with `_FILE` after its name gives a file that holds the secret.

use std::{
    env,
    ffi::{OsStr, OsString},
};

use clap::{
    Command, CommandFactory, FromArgMatches,
    error::{ContextKind, ContextValue, ErrorKind},
};
use hubbub_base::config::{given::read_secret, setting::masked};

use crate::commands::Cli;

/// Flags, and the variables that they override.
const OVERRIDES: [(&str, &str); 2] = [("--data-dir", "HUBBUB_URL"), ("--token-file", "HUBBUB_TOKEN")];

/// Parses this process's command line; exits on a usage error or a request for help.
#[must_use]
pub(super) fn command_line() -> Cli {
    let typed: Vec<OsString> = env::args_os().collect();
    let is_empty = |name: &OsStr| env::var_os(name).is_some_and(|value| value.is_empty());
    let command = without_variables(Cli::command(), &|name| is_empty(name) || gives_way(name, &typed));
    let command = with_secret_files(command);
    let mut matches = command.try_get_matches_from(typed).unwrap_or_else(|error| without_secrets(error).exit());
    let read = Cli::from_arg_matches_mut(&mut matches);
    read.unwrap_or_else(|error| error.format(&mut Cli::command()).exit())
}

/// Masks the words that a usage error quotes.
fn without_secrets(mut error: clap::Error) -> clap::Error {
    for kind in [ContextKind::InvalidArg, ContextKind::InvalidValue, ContextKind::InvalidSubcommand] {
        // A word such as `--token <TOKEN>` is clap's own.
        if let Some(ContextValue::String(word)) = error.get(kind)
            && !word.starts_with("--")
        {
            let word = masked(word);
            error.insert(kind, ContextValue::String(word));
        }
    }
    error
}

/// Returns `command` without the environment variables for which `ignored` is true.
fn without_variables(command: Command, ignored: &dyn Fn(&OsStr) -> bool) -> Command {
    let command = command.mut_args(|argument| match argument.get_env().is_some_and(ignored) {
        true => argument.env(None::<&'static str>),
        false => argument,
    });
    command.mut_subcommands(|command| without_variables(command, ignored))
}

/// Returns `command` with the secrets in files as defaults.
fn with_secret_files(command: Command) -> Command {
    let command = command.mut_args(|argument| {
        let variable = argument.get_env().filter(|_| argument.is_hide_env_values_set());
        let name = variable.map(|name| format!("{}_FILE", name.display()));
        let Some(file) = name.as_ref().and_then(env::var_os).filter(|file| !file.is_empty()) else {
            return argument;
        };
        match read_secret(file.as_ref()) {
            Ok(secret) => argument.required(false).default_value(&*secret.leak()).hide_default_value(true),
            Err(why) => Cli::command().error(ErrorKind::Io, format!("{}: {why}", name.unwrap_or_default())).exit(),
        }
    });
    command.mut_subcommands(with_secret_files)
}

fn gives_way(variable: &OsStr, typed: &[OsString]) -> bool {
    let is_typed = |flag: &str| {
        let mut options = typed.iter().map(|word| word.to_string_lossy()).take_while(|word| word != "--");
        options.any(|word| word.strip_prefix(flag).is_some_and(|rest| rest.is_empty() || rest.starts_with('=')))
    };
    OVERRIDES.iter().any(|(flag, name)| variable == *name && is_typed(flag))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn flag_overrides_conflicting_target_variable() {
        let url =
            |line: &str| gives_way("HUBBUB_URL".as_ref(), &line.split(' ').map(OsString::from).collect::<Vec<_>>());
        assert!(url("hubbub user list --data-dir b") && url("hubbub --data-dir=b status"));
        assert!(!url("hubbub user list") && !url("hubbub chat send general -- --data-dir"));
        assert!(!gives_way("HUBBUB_TOKEN".as_ref(), &["--data-dir".into()]));
    }
}
