//! The machine: the data directory, its disk, open files and UDP buffers.

use hubbub_base::{config::values::Connections, net::OPEN_FILES_MIN};

use super::{
    super::facts::{DiskFacts, FileFacts, SocketFacts},
    Facts, Finding,
    wording::sized,
};

/// With this little free space, sends may fail at any moment: the embedded store's journal needs this much.
const SPACE_CRITICAL_BYTES: u64 = 4 << 20;

pub(super) fn check(facts: &Facts) -> Vec<Finding> {
    let mut findings = vec![node(facts)];
    if let Some(fault) = &facts.data_fault {
        let remedy = "follow the instructions in the finding, then check again";
        findings.push(Finding::fault("data", fault.clone(), remedy));
    }
    findings.extend(facts.disk.map(|found| disk(found, &facts.data_dir)));
    findings.push(files(facts.files, facts.running));
    findings.extend(facts.sockets.map(sockets));
    findings
}

fn node(facts: &Facts) -> Finding {
    if let Some(waits_for) = &facts.waits_for {
        let remedy = "check again in a few seconds; if it is still waiting, the checks below show why";
        return Finding::warning("node", waits_for.clone(), remedy);
    }
    if facts.running {
        return Finding::ok("node", format!("the node in {} is running", facts.data_dir));
    }
    let found = format!("no node is running in {}: checks that need a running node were skipped", facts.data_dir);
    // Some nodes must not be started, such as one removed from its cluster.
    let remedy =
        if facts.data_fault.is_some() { "see `data`" } else { "start it with `hubbub serve`, then check again" };
    Finding::warning("node", found, remedy)
}

fn disk(DiskFacts { free_bytes, space_min_bytes }: DiskFacts, data_dir: &str) -> Finding {
    let found = format!("the disk of {data_dir} has {} left", sized(free_bytes));
    let remedy =
        "free up space, or move the data directory to a larger disk; messages cannot be sent when it is full";
    if free_bytes < SPACE_CRITICAL_BYTES {
        return Finding::fault("disk", found, remedy);
    }
    if free_bytes < space_min_bytes {
        let found = format!("{found}, less than `store.space_min` ({})", sized(space_min_bytes));
        return Finding::warning("disk", found, remedy);
    }
    Finding::ok("disk", found)
}

fn files(FileFacts { may_open, wanted }: FileFacts, running: bool) -> Finding {
    let connections = wanted.of(may_open);
    let files = may_open.map_or_else(|| "any number of files".to_owned(), |files| format!("{files} files"));
    let whose = if running { "the node" } else { "a node started from this shell" };
    let found = format!("{whose} may open {files}, enough for {connections} client connections");
    let remedy = "raise the limit with `ulimit -n`, or with `LimitNOFILE=` in the service unit";
    match wanted {
        Connections::AtMost(wanted) if connections < wanted => {
            Finding::warning("open_files", format!("{found}; `limits.connections` is {wanted}"), remedy)
        }
        Connections::Auto if may_open.is_some_and(|files| files < OPEN_FILES_MIN) => {
            Finding::warning("open_files", found, remedy)
        }
        Connections::Auto | Connections::AtMost(_) => Finding::ok("open_files", found),
    }
}

fn sockets(SocketFacts { receive_bytes_max, send_bytes_max, wanted_bytes }: SocketFacts) -> Finding {
    let (receive, send) = (sized(receive_bytes_max), sized(send_bytes_max));
    let found = format!("UDP socket buffers are limited to {receive} for receiving and {send} for sending");
    if receive_bytes_max.min(send_bytes_max) >= wanted_bytes {
        return Finding::ok("udp_buffers", found);
    }
    Finding::warning(
        "udp_buffers",
        format!("{found}; links between nodes need {}, and lose packets under load with less", sized(wanted_bytes)),
        format!(
            "run `sysctl -w net.core.rmem_max={wanted_bytes} net.core.wmem_max={wanted_bytes}`, add the same to \
             /etc/sysctl.d to keep it after a reboot, then restart the node"
        ),
    )
}

#[cfg(test)]
mod tests {
    use super::{
        super::samples::{alone, member, only},
        *,
    };
    use crate::doctor::State;

    #[test]
    fn stopped_node_is_reported() {
        let mut facts = alone();
        facts.running = false;
        let message = only(&check(&facts), "node", State::Warning);
        assert!(message.contains("/var/lib/hubbub") && message.contains("hubbub serve"), "{message}");
    }

    #[test]
    fn unusable_data_directory_is_fault() {
        let mut facts = alone();
        facts.data_fault = Some("it is in use by process 7".to_owned());
        assert!(only(&check(&facts), "data", State::Fault).contains("process 7"));
    }

    #[test]
    fn low_disk_warns_and_full_disk_is_fault() {
        let disk = |free_bytes| {
            let facts = Facts { disk: Some(DiskFacts { free_bytes, space_min_bytes: 64 << 20 }), ..alone() };
            check(&facts)
        };
        assert!(only(&disk(64 << 20), "disk", State::Ok).contains("64 MiB"));
        let message = only(&disk((64 << 20) - 1), "disk", State::Warning);
        assert!(message.contains("store.space_min") && message.contains("free up space"), "{message}");
        only(&disk(SPACE_CRITICAL_BYTES), "disk", State::Warning);
        only(&disk(SPACE_CRITICAL_BYTES - 1), "disk", State::Fault);
    }

    #[test]
    fn low_open_file_limit_is_reported() {
        let files = |may_open, wanted| check(&Facts { files: FileFacts { may_open, wanted }, ..alone() });
        only(&files(None, Connections::Auto), "open_files", State::Ok);
        only(&files(Some(OPEN_FILES_MIN), Connections::Auto), "open_files", State::Ok);
        only(&files(Some(OPEN_FILES_MIN - 1), Connections::Auto), "open_files", State::Warning);
        only(&files(Some(1_024), Connections::AtMost(700)), "open_files", State::Ok);
        let message = only(&files(Some(1_024), Connections::AtMost(5_000)), "open_files", State::Warning);
        assert!(
            message.contains("768 client connections") && message.contains("is 5000") && message.contains("ulimit"),
            "{message}"
        );
    }

    #[test]
    fn small_udp_buffers_are_reported_with_remedy() {
        let mut facts = member();
        let buffers = SocketFacts { receive_bytes_max: 212_992, send_bytes_max: 8 << 20, wanted_bytes: 8 << 20 };
        facts.sockets = Some(buffers);
        let message = only(&check(&facts), "udp_buffers", State::Warning);
        assert!(message.contains("208 KiB") && message.contains("net.core.rmem_max=8388608"), "{message}");
        facts.sockets = Some(SocketFacts { send_bytes_max: 212_992, receive_bytes_max: 8 << 20, ..buffers });
        only(&check(&facts), "udp_buffers", State::Warning);
    }
}
