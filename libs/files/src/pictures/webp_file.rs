//! Writes WebP files. libwebp encodes the pixels; the container is ours, since the library has no place for a colour
//! profile and would hold all frames of an animation in memory.

use image::RgbaImage;
use webp::{Encoder, WebPConfig};

use crate::job::JobError;

/// The quality of variants.
pub(super) const QUALITY: u8 = 78;

const HAS_ALPHA: u8 = 0x10;
const HAS_PROFILE: u8 = 0x20;
const IS_ANIMATED: u8 = 0x02;

/// Appends a RIFF chunk.
pub(super) fn put_chunk(out: &mut Vec<u8>, name: &[u8], data: &[u8]) {
    out.extend_from_slice(name);
    out.extend_from_slice(&(data.len() as u32).to_le_bytes());
    out.extend_from_slice(data);
    out.resize(out.len() + data.len() % 2, 0);
}

/// A file of these chunks.
pub(super) fn riff(chunks: &[u8]) -> Vec<u8> {
    [b"RIFF", &(chunks.len() as u32 + 4).to_le_bytes()[..], b"WEBP", chunks].concat()
}

/// Encodes 24-bit integers.
pub(super) fn numbers(numbers: &[u32]) -> Vec<u8> {
    numbers.iter().flat_map(|number| number.to_le_bytes().into_iter().take(3)).collect()
}

fn header(flags: u8, (width, height): (u32, u32)) -> Vec<u8> {
    let mut out = Vec::new();
    put_chunk(&mut out, b"VP8X", &[vec![flags, 0, 0, 0], numbers(&[width - 1, height - 1])].concat());
    out
}

/// The chunks with a picture's pixels.
pub(super) fn pixels(image: &RgbaImage, quality: u8) -> Result<Vec<u8>, JobError> {
    let mut config = WebPConfig::new().map_err(|()| JobError::damaged())?;
    // Half the time of the default method, for a few percent more bytes.
    (config.quality, config.method) = (f32::from(quality), 2);
    let encoder = Encoder::from_rgba(image, image.width(), image.height());
    let file = encoder.encode_advanced(&config).map_err(|_| JobError::damaged())?;
    let start = if file.get(12..16) == Some(b"VP8X") { 30 } else { 12 };
    file.get(start..).map(<[u8]>::to_vec).ok_or_else(JobError::damaged)
}

pub(super) fn still(image: &RgbaImage, quality: u8, profile: Option<&[u8]>) -> Result<Vec<u8>, JobError> {
    let pixels = pixels(image, quality)?;
    let flags = if pixels.starts_with(b"ALPH") { HAS_ALPHA } else { 0 } | profile.map_or(0, |_| HAS_PROFILE);
    let mut chunks = if flags == 0 { Vec::new() } else { header(flags, image.dimensions()) };
    if let Some(profile) = profile {
        put_chunk(&mut chunks, b"ICCP", profile);
    }
    chunks.extend(pixels);
    Ok(riff(&chunks))
}

/// An endless loop of `frames`, which are `ANMF` chunks, on a transparent background.
pub(super) fn animated(dimensions: (u32, u32), frames: &[u8]) -> Vec<u8> {
    let mut chunks = header(HAS_ALPHA | IS_ANIMATED, dimensions);
    put_chunk(&mut chunks, b"ANIM", &[0; 6]);
    chunks.extend_from_slice(frames);
    riff(&chunks)
}
