//! Makes pictures smaller.

use fast_image_resize::{
    FilterType, PixelTrait, ResizeAlg, ResizeOptions, Resizer,
    images::{TypedImage, TypedImageRef},
    pixels::{U8x3, U8x4},
};
use image::{DynamicImage, RgbImage, RgbaImage};

use crate::job::JobError;

/// The picture with neither side longer than `side`. It is never enlarged.
pub(super) fn fit(image: DynamicImage, side: u32) -> Result<RgbaImage, JobError> {
    let from = (image.width(), image.height());
    let longer = from.0.max(from.1);
    if longer <= side {
        return Ok(image.into_rgba8());
    }
    let scaled = |length: u32| (u64::from(length) * u64::from(side) + u64::from(longer / 2)) / u64::from(longer);
    let [width, height] = [from.0, from.1].map(|length| u32::try_from(scaled(length)).unwrap_or(side).max(1));
    let resized = if image.color().has_alpha() {
        let bytes = resize::<U8x4>(&image.into_rgba8(), from, (width, height));
        bytes.and_then(|bytes| RgbaImage::from_raw(width, height, bytes))
    } else {
        // Add the alpha channel only after downscaling.
        let bytes = resize::<U8x3>(&image.into_rgb8(), from, (width, height));
        bytes
            .and_then(|bytes| RgbImage::from_raw(width, height, bytes))
            .map(|rgb| DynamicImage::from(rgb).into_rgba8())
    };
    resized.ok_or_else(JobError::damaged)
}

fn resize<P: PixelTrait>(bytes: &[u8], from: (u32, u32), to: (u32, u32)) -> Option<Vec<u8>> {
    let mut out = vec![0; to.0 as usize * to.1 as usize * P::size()];
    let source = TypedImageRef::<P>::from_buffer(from.0, from.1, bytes).ok()?;
    let mut target = TypedImage::<P>::from_buffer(to.0, to.1, &mut out).ok()?;
    let options = ResizeOptions::new().resize_alg(ResizeAlg::Convolution(FilterType::CatmullRom));
    Resizer::new().resize_typed(&source, &mut target, &options).ok()?;
    Some(out)
}
