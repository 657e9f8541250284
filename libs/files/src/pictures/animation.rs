//! Resizes an animation one frame at a time, and encodes only what changes from frame to frame.

use image::{Frame, ImageResult, RgbaImage, imageops::crop_imm};

use super::{scaling, webp_file};
use crate::job::JobError;

/// The frame replaces the pixels below it instead of being blended with them.
const REPLACES: u8 = 0x02;

/// The longest duration that the format can hold.
const DURATION_MS_MAX: u32 = 0xff_ffff;

pub(super) fn encode(frames: impl Iterator<Item = ImageResult<Frame>>, side: u32) -> Result<Vec<u8>, JobError> {
    let (mut chunks, mut previous) = (Vec::new(), None::<RgbaImage>);
    for frame in frames {
        let frame = frame.map_err(|_| JobError::damaged())?;
        let (numerator, denominator) = frame.delay().numer_denom_ms();
        // Browsers show a frame of 10 ms or less for 100 ms.
        let duration_ms =
            numerator.checked_div(denominator).filter(|ms| *ms > 10).unwrap_or(100).min(DURATION_MS_MAX);
        let current = scaling::fit(frame.into_buffer().into(), side)?;
        let whole = [0, 0, current.width(), current.height()];
        let [left, top, width, height] = previous.map_or(whole, |previous| changed_area(&previous, &current));
        let mut data = webp_file::numbers(&[left / 2, top / 2, width - 1, height - 1, duration_ms]);
        data.push(REPLACES);
        data.extend(webp_file::pixels(
            &crop_imm(&current, left, top, width, height).to_image(),
            webp_file::QUALITY,
        )?);
        webp_file::put_chunk(&mut chunks, b"ANMF", &data);
        previous = Some(current);
    }
    Ok(webp_file::animated(previous.ok_or_else(JobError::damaged)?.dimensions(), &chunks))
}

/// The bounding box of the changes (left, top, width, height), at least one pixel. WebP requires even offsets.
fn changed_area(previous: &RgbaImage, current: &RgbaImage) -> [u32; 4] {
    let changed = current.enumerate_pixels().zip(previous.pixels()).filter(|((_, _, now), before)| now != before);
    let corners = changed.map(|((x, y, _), _)| [x, y, x, y]);
    let [left, top, right, bottom] = corners
        .reduce(|all, one| [all[0].min(one[0]), all[1].min(one[1]), all[2].max(one[2]), all[3].max(one[3])])
        .unwrap_or_default();
    let (left, top) = (left & !1, top & !1);
    [left, top, right - left + 1, bottom - top + 1]
}
