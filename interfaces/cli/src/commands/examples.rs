//! The examples below the help of the main commands. Each line is a command that can be typed, and what it does.

pub(super) const ALL: &str = "\
Examples:
  hubbub serve                                  run a node; the web client is at http://127.0.0.1:8080
  hubbub user create ada --owner --password-file -   create the first account; type its password
  hubbub doctor                                 find problems and suggest fixes";

pub(super) const SERVE: &str = "\
Examples:
  hubbub serve
  hubbub serve --data-dir /var/lib/hubbub --config /etc/hubbub.toml
  hubbub serve --listen 0.0.0.0:443 --tls-cert cert.pem --tls-key key.pem";

pub(super) const INIT: &str = "\
Example:
  hubbub init --advertise chat-1.internal:7400   then run the printed commands on the other machines";

pub(super) const JOIN: &str = "\
Example:
  hubbub join --seed chat-1.internal:7400 --token TOKEN   then `hubbub serve`";

pub(super) const STATUS: &str = "\
Examples:
  hubbub status
  hubbub status --data-dir /var/lib/hubbub --json";

pub(super) const TOP: &str = "\
Examples:
  hubbub top
  hubbub top --once --by deliveries";

pub(super) const DOCTOR: &str = "\
Example:
  hubbub doctor --data-dir /var/lib/hubbub      exit code 8 if a check finds a fault";

pub(super) const USER: &str = "\
Examples:
  hubbub user create ada --owner --password-file password.txt
  hubbub user list
  hubbub user reset-password bob                print a one-time password
  hubbub user promote bob                       make bob an owner of this installation
  hubbub user disable ada --successor bob       bob gets what ada owned";

pub(super) const COMMUNITY: &str = "\
Examples:
  hubbub community list
  hubbub community hand-over Lab --to bob";

pub(super) const TOKEN: &str = "\
Examples:
  hubbub token ada                              an access token for the account ada
  hubbub token backup-bot --ttl \"90 days\"       a long-lived API token
  hubbub token list ada                         the API tokens of the account ada
  hubbub token create --role voter --ttl 1h     a join token for a new node";

pub(super) const IMPORT: &str = "\
Examples:
  hubbub import slack-export.zip --preview
  hubbub import slack-export.zip --community Lab
  hubbub import jsonl chat.jsonl.gz --community Lab --direct";

pub(super) const EXPORT: &str = "\
Examples:
  hubbub export --community Lab -o lab.zip
  hubbub export jsonl --community Lab -o lab.jsonl";

pub(super) const STORE: &str = "\
Examples:
  hubbub store migrate --from sqlite --to postgres://chat@db.internal/chat
  hubbub store upgrade                          after updating Hubbub, without starting the node
  hubbub store check                            look for holes in the logs
  hubbub store compact                          give the space of deleted messages back
  hubbub store reuse                            go back to the store used before a migration";

pub(super) const CONFIG: &str = "\
Examples:
  hubbub config reference                       print a configuration template
  hubbub config check --config hubbub.toml
  hubbub config show --config hubbub.toml       each value, and where it comes from";

pub(super) const LOG_LEVEL: &str = "\
Examples:
  hubbub log-level info,hubbub_actors=debug
  hubbub log-level --reset";

pub(super) const SEARCH: &str = "\
Examples:
  hubbub search status                          how many messages are searchable
  hubbub search rebuild                         rebuild the index while the node keeps serving";

pub(super) const CHAT: &str = "\
Examples:
  hubbub chat rooms --token-file token.txt      `hubbub token NAME` creates a token
  hubbub chat send general \"the backup is done\"   with the token in HUBBUB_TOKEN
  hubbub chat search tides from:ana after:monday   the best matches first
  hubbub chat live Lab/general --url https://chat.example";

#[cfg(test)]
mod tests {
    use clap::{CommandFactory, Parser};

    use crate::commands::Cli;

    /// Splits a line into words as a shell would, stopping at the first double space.
    fn words(line: &str) -> Vec<String> {
        let mut words = vec![String::new()];
        let mut quoted = false;
        for letter in line.trim().split("  ").next().unwrap_or_default().chars() {
            match letter {
                '"' => quoted = !quoted,
                ' ' if !quoted => words.push(String::new()),
                other => words.last_mut().expect("one at least").push(other),
            }
        }
        words
    }

    #[test]
    fn help_examples_parse() {
        let cli = Cli::command();
        let main =
            ["serve", "init", "join", "status", "top", "doctor", "user", "token", "import", "export", "config"];
        for name in main {
            assert!(cli.find_subcommand(name).expect(name).get_after_help().is_some(), "{name}");
        }
        let helps = std::iter::once(&cli).chain(cli.get_subcommands()).filter_map(clap::Command::get_after_help);
        let text: String = helps.map(|help| format!("{help}\n")).collect();
        let examples: Vec<Vec<String>> =
            text.lines().filter(|line| line.starts_with("  hubbub ")).map(words).collect();
        assert!(examples.len() > 25, "{text}");
        for example in examples {
            Cli::try_parse_from(&example).unwrap_or_else(|error| panic!("{example:?}: {error}"));
        }
    }
}
