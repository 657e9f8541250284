//! Pictures: their limits, and their cleaned and resized versions.

mod animation;
mod metadata;
mod scaling;
mod webp_file;

use std::io::Cursor;

use base64::{Engine, engine::general_purpose::STANDARD};
use image::{
    AnimationDecoder, DynamicImage, Frames, ImageDecoder, ImageEncoder, ImageFormat, ImageReader, ImageResult,
    Limits,
    codecs::{
        gif::GifDecoder,
        jpeg::JpegEncoder,
        png::{PngDecoder, PngEncoder},
        webp::WebPDecoder,
    },
    metadata::Orientation,
};

use self::metadata::Stripped;
use crate::job::{JobError, Variant};

/// Phones take photos of 50 and 108 megapixels. A pixel of a JPEG takes three bytes, one of a PNG up to eight.
const PIXELS_MAX: u64 = 52_000_000;
const JPEG_PIXELS_MAX: u64 = 110_000_000;
const BYTES_MAX: u64 = 100 << 20;
const FRAMES_MAX: u64 = 1_000;

/// The pixels of all frames together: half a minute of 1280 × 720 at 15 frames a second.
const ANIMATION_PIXELS_MAX: u64 = 420_000_000;

/// The quality for re-encoding a lossy picture after rotating it.
const ROTATED_QUALITY: u8 = 90;

/// The largest colour profile that is copied into new encodings.
const PROFILE_BYTES_MAX: usize = 64 * 1024;

/// Checks the size of a picture's file, before it is read.
pub(crate) fn check_size(bytes: u64) -> Result<(), JobError> {
    if bytes > BYTES_MAX { Err(too_large(&format!("is larger than {} MiB", BYTES_MAX >> 20))) } else { Ok(()) }
}

fn too_large(what: &str) -> JobError {
    JobError::Rejected(format!("this picture {what}: make it smaller, or send it in a ZIP archive"))
}

fn decoded<T>(result: ImageResult<T>) -> Result<T, JobError> {
    result.map_err(|_| JobError::damaged())
}

/// A picture within the limits, whose pixels have not been decoded.
#[derive(Debug)]
pub(crate) struct Picture {
    format: ImageFormat,
    file: Stripped,
}

impl Picture {
    pub(crate) fn open(media_type: &str, bytes: Vec<u8>) -> Result<Self, JobError> {
        let format = ImageFormat::from_mime_type(media_type).ok_or_else(JobError::damaged)?;
        let file = metadata::strip(format, &bytes).ok_or_else(JobError::damaged)?;
        let (width, height) = file.dimensions;
        let pixels = u64::from(width) * u64::from(height);
        if pixels == 0 {
            return Err(JobError::damaged());
        }
        let pixels_max = if format == ImageFormat::Jpeg { JPEG_PIXELS_MAX } else { PIXELS_MAX };
        if pixels > pixels_max {
            return Err(too_large(&format!(
                "has {width} × {height} pixels, more than {} million",
                pixels_max / 1_000_000
            )));
        }
        if file.frames > FRAMES_MAX || file.frames * pixels > ANIMATION_PIXELS_MAX {
            return Err(too_large(&format!(
                "has {} frames of {width} × {height} pixels, which is too many",
                file.frames
            )));
        }
        Ok(Self { format, file })
    }

    pub(crate) const fn is_animated(&self) -> bool {
        self.file.frames > 1
    }

    /// Browsers do not rotate animations either.
    fn orientation(&self) -> Orientation {
        self.file.orientation.filter(|_| !self.is_animated()).unwrap_or(Orientation::NoTransforms)
    }

    pub(crate) fn upright_dimensions(&self) -> (u32, u32) {
        use Orientation::{Rotate90, Rotate90FlipH, Rotate270, Rotate270FlipH};
        let (width, height) = self.file.dimensions;
        let is_on_its_side = matches!(self.orientation(), Rotate90 | Rotate270 | Rotate90FlipH | Rotate270FlipH);
        if is_on_its_side { (height, width) } else { (width, height) }
    }

    /// The first frame, and the colour profile if it fits RGB pixels.
    fn still(&self) -> Result<(DynamicImage, Option<Vec<u8>>), JobError> {
        let mut decoder =
            decoded(ImageReader::with_format(Cursor::new(&self.file.bytes), self.format).into_decoder())?;
        // The limits were checked against the first header, and a file may have a second.
        if decoder.dimensions() != self.file.dimensions {
            return Err(JobError::damaged());
        }
        let is_usable =
            |profile: &Vec<u8>| profile.len() <= PROFILE_BYTES_MAX && profile.get(16..20) == Some(b"RGB ");
        let profile = decoder.icc_profile().ok().flatten().filter(is_usable);
        Ok((decoded(DynamicImage::from_decoder(decoder))?, profile))
    }

    fn frames(&self) -> ImageResult<Frames<'_>> {
        let bytes = Cursor::new(&self.file.bytes);
        Ok(match self.format {
            ImageFormat::Png => PngDecoder::with_limits(bytes, Limits::default())?.apng()?.into_frames(),
            ImageFormat::Gif => GifDecoder::new(bytes)?.into_frames(),
            _ => WebPDecoder::new(bytes)?.into_frames(),
        })
    }

    /// The picture without metadata, in its own format. It is re-encoded only if it must be rotated.
    pub(crate) fn cleaned(self) -> Result<Vec<u8>, JobError> {
        if self.orientation() == Orientation::NoTransforms {
            return Ok(self.file.bytes);
        }
        let (mut image, profile) = self.still()?;
        image.apply_orientation(self.orientation());
        let mut out = Vec::new();
        match self.format {
            ImageFormat::Jpeg => encode(&image, profile, JpegEncoder::new_with_quality(&mut out, ROTATED_QUALITY))?,
            ImageFormat::Png => encode(&image, profile, PngEncoder::new(&mut out))?,
            _ => return webp_file::still(&image.into_rgba8(), ROTATED_QUALITY, profile.as_deref()),
        }
        // Cleaning the result must change nothing, so that an export and an import keep its hash.
        Ok(metadata::strip(self.format, &out).ok_or_else(JobError::damaged)?.bytes)
    }

    /// A variant, and the picture's placeholder.
    pub(crate) fn resized(&self, variant: Variant) -> Result<(Vec<u8>, String), JobError> {
        let (image, profile) = self.still()?;
        // The decoder cannot compose frames of 16 bits.
        let is_deep = image.color().bytes_per_pixel() > image.color().channel_count();
        let first = scaling::fit(image, variant.side(self.is_animated()))?;
        let webp = if self.is_animated() && variant != Variant::Still && !is_deep {
            animation::encode(decoded(self.frames())?.take(FRAMES_MAX as usize), variant.side(true))?
        } else {
            webp_file::still(&first, webp_file::QUALITY, profile.as_deref())?
        };
        let tiny = scaling::fit(first.into(), 64)?;
        let placeholder = thumbhash::rgba_to_thumb_hash(tiny.width() as usize, tiny.height() as usize, &tiny);
        Ok((webp, STANDARD.encode(placeholder)))
    }
}

fn encode(image: &DynamicImage, profile: Option<Vec<u8>>, mut encoder: impl ImageEncoder) -> Result<(), JobError> {
    if let Some(profile) = profile {
        // Both formats take profiles.
        let _ = encoder.set_icc_profile(profile);
    }
    decoded(encoder.write_image(image.as_bytes(), image.width(), image.height(), image.color().into()))
}

#[cfg(test)]
mod tests;
