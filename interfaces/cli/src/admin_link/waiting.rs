//! Timeouts for a node's responses, and the notice shown while a command waits.

use std::{fmt, pin::pin, time::Duration};

use hubbub_base::{failure::Failure, output};
use ratatui::crossterm::terminal::is_raw_mode_enabled;
use tokio::time::timeout;

/// Delay before telling the user what the command is waiting for.
const NOTICE_AFTER: Duration = Duration::from_secs(5);
/// Response timeout: `doctor` takes 20 s when a store hangs, and 7 s while shards move.
const RESPONSE_TIMEOUT: Duration = Duration::from_secs(30);

/// Waits up to [`RESPONSE_TIMEOUT`] for a response from `node`.
///
/// # Errors
/// [`Failure::NotRunning`] on timeout, or the response's own error.
pub(super) async fn answer<T>(
    node: impl fmt::Display,
    answer: impl Future<Output = Result<T, Failure>>,
) -> Result<T, Failure> {
    let answered = timeout(RESPONSE_TIMEOUT, with_notice(&node, answer)).await;
    answered.unwrap_or_else(|_| {
        Err(Failure::NotRunning(format!(
            "{node} accepts connections but has not answered for {} s: check its log, and whether its process is \
             stopped or its machine overloaded",
            RESPONSE_TIMEOUT.as_secs()
        )))
    })
}

/// Waits without a limit, and says so after [`NOTICE_AFTER`].
pub(crate) async fn with_notice<T>(node: impl fmt::Display, answer: impl Future<Output = T>) -> T {
    let mut answer = pin!(answer);
    if let Ok(answered) = timeout(NOTICE_AFTER, &mut answer).await {
        return answered;
    }
    // `top` uses the whole screen and shows its own notice.
    if !is_raw_mode_enabled().unwrap_or(false) {
        output::to_stderr(&format!("({node} has not answered yet: still waiting)"));
    }
    answer.await
}

#[cfg(test)]
mod tests {
    use tokio::time::{Instant, sleep};

    use super::*;

    #[tokio::test(start_paused = true)]
    async fn unresponsive_node_times_out() {
        let begun = Instant::now();
        let failure = answer("the node in ./data", std::future::pending::<Result<(), Failure>>()).await;
        let failure = failure.expect_err("it never answers");
        assert_eq!((failure.exit_code(), begun.elapsed()), (3, RESPONSE_TIMEOUT));
        assert!(failure.to_string().starts_with("the node in ./data accepts connections"), "{failure}");
    }

    #[tokio::test(start_paused = true)]
    async fn slow_node_is_awaited() {
        let late = async {
            sleep(RESPONSE_TIMEOUT - Duration::from_secs(1)).await;
            Ok("well")
        };
        assert!(matches!(answer("it", late).await, Ok("well")));
    }
}
