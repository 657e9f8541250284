//! Tells whether metadata has changed while views were being built from it.

/// Hash buckets for ids: 64 KiB. A collision costs one needless retry.
const BUCKETS: usize = 8_192;

/// Ids of users, communities and rooms are all different, so one table serves them all.
#[derive(Debug)]
pub(super) struct Invalidations {
    clock: u64,
    everything_at: u64,
    changed_at: Vec<u64>,
}

impl Default for Invalidations {
    fn default() -> Self {
        Self { clock: 0, everything_at: 0, changed_at: vec![0; BUCKETS] }
    }
}

/// Ids of one millisecond differ in their low bits, and others in their high ones; multiplying mixes both.
fn place(id: u64) -> usize {
    usize::try_from(id.wrapping_mul(0x9e37_79b9_7f4a_7c15) >> 48).unwrap_or(0) % BUCKETS
}

impl Invalidations {
    pub(super) const fn now(&self) -> u64 {
        self.clock
    }

    pub(super) fn note(&mut self, id: u64) {
        self.clock += 1;
        self.changed_at[place(id)] = self.clock;
    }

    pub(super) const fn note_everything(&mut self) {
        self.clock += 1;
        self.everything_at = self.clock;
    }

    pub(super) fn any_since(&self, began: u64, mut ids: impl Iterator<Item = u64>) -> bool {
        self.everything_at > began || ids.any(|id| self.changed_at[place(id)] > began)
    }
}
