//! This process's resource usage, from Linux's `/proc`.

use std::fs;

/// The length of a clock tick (`USER_HZ` is 100).
const TICK_MS: u64 = 10;

#[derive(Debug, Clone, Copy, Default, PartialEq, Eq)]
pub struct ProcessUsage {
    /// User plus system time.
    pub cpu_ms: u64,
    pub resident_bytes: u64,
    pub virtual_bytes: u64,
    pub threads: u64,
}

impl ProcessUsage {
    /// `None` on a system without `/proc`.
    #[must_use]
    pub fn read() -> Option<Self> {
        Self::parse(&fs::read_to_string("/proc/self/stat").ok()?, &fs::read_to_string("/proc/self/status").ok()?)
    }

    fn parse(stat: &str, status: &str) -> Option<Self> {
        // The program name is in parentheses and may contain any character.
        let mut fields = stat.rsplit_once(')')?.1.split_whitespace().skip(11);
        let (user, system): (u64, u64) = (fields.next()?.parse().ok()?, fields.next()?.parse().ok()?);
        let number = |name: &str| -> Option<u64> {
            status.lines().find_map(|line| line.strip_prefix(name))?.split_whitespace().next()?.parse().ok()
        };
        Some(Self {
            cpu_ms: (user + system) * TICK_MS,
            resident_bytes: number("VmRSS:")? * 1_024,
            virtual_bytes: number("VmSize:")? * 1_024,
            threads: number("Threads:")?,
        })
    }
}

/// The number of open file descriptors.
#[must_use]
pub fn open_files() -> Option<u64> {
    // Since Linux 6.2 the directory's size is that number, which saves listing every connection.
    match fs::metadata("/proc/self/fd").ok()?.len() {
        0 => Some(fs::read_dir("/proc/self/fd").ok()?.count() as u64),
        count => Some(count),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn usage_is_parsed_from_proc() {
        let stat = "4242 (a (bad) name) S 1 2 3 0 -1 4194304 100 0 0 0 1234 66 0 0 20 0 4 0 12345 1 2 3";
        let status = "VmSize:\t 20000 kB\nVmHWM:\t  999 kB\nVmRSS:\t   12340 kB\nThreads:\t4\n";
        let expected =
            ProcessUsage { cpu_ms: 13_000, resident_bytes: 12_636_160, virtual_bytes: 20_480_000, threads: 4 };
        assert_eq!(ProcessUsage::parse(stat, status), Some(expected));
        assert_eq!((ProcessUsage::parse(stat, ""), ProcessUsage::parse("no process", status)), (None, None));
    }
}
