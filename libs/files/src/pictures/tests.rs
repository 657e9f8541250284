//! Cleaning and resizing, on pictures that are made here.

use image::{Delay, Frame, Rgba, RgbaImage, codecs::gif::GifEncoder, codecs::webp::WebPEncoder};
use proptest::prelude::*;

use super::*;

const SECRET: &[u8] = b"51.5N 0.1W Canon";
const RED: Rgba<u8> = Rgba([255, 0, 0, 255]);
const BLUE: Rgba<u8> = Rgba([0, 0, 255, 255]);
const STILL: [ImageFormat; 3] = [ImageFormat::Jpeg, ImageFormat::Png, ImageFormat::WebP];

/// 64 × 32 pixels, red on the left and blue on the right, with Exif data and bytes after its end.
fn photo(format: ImageFormat, orientation: u8) -> Vec<u8> {
    fn write(mut encoder: impl ImageEncoder, exif: Vec<u8>) {
        let image =
            DynamicImage::from(RgbaImage::from_fn(64, 32, |x, _| if x < 32 { RED } else { BLUE })).into_rgb8();
        encoder.set_exif_metadata(exif).expect("a format with Exif");
        encoder.write_image(&image, 64, 32, image::ExtendedColorType::Rgb8).expect("a picture");
    }
    let exif = [b"II*\0\x08\0\0\0\x01\0\x12\x01\x03\0\x01\0\0\0", &[orientation, 0, 0, 0, 0, 0, 0, 0][..], SECRET]
        .concat();
    let mut out = Vec::new();
    match format {
        ImageFormat::Jpeg => write(JpegEncoder::new(&mut out), exif),
        ImageFormat::Png => write(PngEncoder::new(&mut out), exif),
        _ => write(WebPEncoder::new_lossless(&mut out), exif),
    }
    [&out, SECRET].concat()
}

/// A blue square that moves over a red ground.
fn moving_square(frames: u32, side: u32) -> Vec<u8> {
    let frame = |at: u32| {
        let image = RgbaImage::from_fn(side, side, |x, y| if x / 9 == at && y / 9 == 1 { BLUE } else { RED });
        Frame::from_parts(image, 0, 0, Delay::from_numer_denom_ms(50 + at % 3 * 10, 1))
    };
    let mut out = Vec::new();
    GifEncoder::new_with_speed(&mut out, 30).encode_frames((0..frames).map(frame)).expect("an animation");
    out
}

fn open(format: ImageFormat, bytes: &[u8]) -> Result<Picture, JobError> {
    Picture::open(format.to_mime_type(), bytes.to_vec())
}

fn is_red(pixel: &Rgba<u8>) -> bool {
    pixel[0] > 200 && pixel[2] < 60
}

#[test]
fn cleaned_picture_is_upright_without_metadata() {
    for format in STILL {
        for (orientation, dimensions, red_corner) in
            [(1, (64, 32), (2, 2)), (6, (32, 64), (2, 2)), (8, (32, 64), (2, 60))]
        {
            let picture = open(format, &photo(format, orientation)).expect("a picture");
            assert_eq!(picture.upright_dimensions(), dimensions);
            let cleaned = picture.cleaned().expect("a picture");
            assert!(!cleaned.windows(SECRET.len()).any(|bytes| bytes == SECRET), "{format:?}");
            let image = image::load_from_memory_with_format(&cleaned, format).expect("a picture").into_rgba8();
            assert_eq!(image.dimensions(), dimensions, "{format:?}");
            assert!(is_red(image.get_pixel(red_corner.0, red_corner.1)), "{format:?} {orientation}");
            assert_eq!(open(format, &cleaned).and_then(Picture::cleaned), Ok(cleaned));
        }
    }
}

#[test]
fn variant_never_upscales_and_keeps_transparency() {
    for (from, expected) in [((400, 100), (160, 40)), ((1, 4_000), (1, 160)), ((20, 10), (20, 10))] {
        let mut png = Vec::new();
        let image = RgbaImage::from_pixel(from.0, from.1, Rgba([9, 9, 9, 0]));
        encode(&image.into(), None, PngEncoder::new(&mut png)).expect("a picture");
        let (webp, placeholder) =
            open(ImageFormat::Png, &png).and_then(|one| one.resized(Variant::Small)).expect("a variant");
        let small = image::load_from_memory_with_format(&webp, ImageFormat::WebP).expect("WebP").into_rgba8();
        assert_eq!((small.dimensions(), small.get_pixel(0, 0)[3]), (expected, 0));
        assert!(!placeholder.is_empty());
    }
}

#[test]
fn animation_keeps_frames_and_durations() {
    let picture = open(ImageFormat::Gif, &moving_square(3, 40)).expect("a picture");
    let (webp, _) = picture.resized(Variant::Medium).expect("a variant");
    let frames = WebPDecoder::new(Cursor::new(webp)).expect("WebP").into_frames().collect_frames().expect("frames");
    assert_eq!(frames.iter().map(|frame| frame.delay().numer_denom_ms().0).collect::<Vec<_>>(), [50, 60, 70]);
    for (at, frame) in frames.iter().enumerate() {
        let reds: Vec<bool> = (0..3).map(|place| is_red(frame.buffer().get_pixel(place * 9 + 4, 13))).collect();
        assert_eq!(reds, (0..3).map(|place| place != at).collect::<Vec<_>>());
    }
    let (still, _) = picture.resized(Variant::Still).expect("a variant");
    assert!(!open(ImageFormat::WebP, &still).expect("a picture").is_animated());
}

#[test]
fn s15_limits_are_read_from_the_headers() {
    let refusal = |bytes: &[u8]| open(ImageFormat::Gif, bytes).expect_err("beyond a limit").to_string();
    assert!(refusal(&moving_square(1_001, 1)).contains("1001 frames"));
    let mut wide = moving_square(1, 1);
    wide[6..10].copy_from_slice(&[0x41, 0x1f, 0x64, 0x19]);
    assert!(refusal(&wide).contains("8001 × 6500 pixels"));
    wide[6] = 0x40;
    assert!(open(ImageFormat::Gif, &wide).is_ok());
}

#[test]
fn phone_photo_is_within_limits() {
    let mut jpeg = photo(ImageFormat::Jpeg, 1);
    let frame = jpeg.windows(2).position(|marker| marker == [0xff, 0xc0]).expect("a frame");
    for (width, height, is_accepted) in
        [(8_000_u16, 6_000_u16, true), (12_000, 9_000, true), (12_000, 9_200, false)]
    {
        jpeg[frame + 5..frame + 9].copy_from_slice(&[height.to_be_bytes(), width.to_be_bytes()].concat());
        assert_eq!(open(ImageFormat::Jpeg, &jpeg).is_ok(), is_accepted, "{width} × {height}");
    }
}

#[test]
fn truncated_picture_is_refused_except_missing_jpeg_end_marker() {
    for format in STILL {
        let whole = open(format, &photo(format, 1)).and_then(Picture::cleaned).expect("a picture");
        let scan =
            whole.windows(2).position(|marker| marker == [0xff, 0xda]).filter(|_| format == ImageFormat::Jpeg);
        assert!(
            (0..scan.unwrap_or(whole.len())).all(|length| open(format, &whole[..length]).is_err()),
            "{format:?}"
        );
        if scan.is_some() {
            assert_eq!(open(format, &whole[..whole.len() - 2]).and_then(Picture::cleaned), Ok(whole));
        }
    }
}

proptest! {
    #[test]
    fn stripping_survives_corruption_and_is_idempotent(
        format in prop::sample::select(&[ImageFormat::Jpeg, ImageFormat::Png, ImageFormat::WebP, ImageFormat::Gif][..]),
        changes in prop::collection::vec((any::<prop::sample::Index>(), any::<u8>()), 0..6),
    ) {
        let mut bytes = if format == ImageFormat::Gif { moving_square(2, 4) } else { photo(format, 1) };
        for (at, byte) in changes {
            *at.get_mut(&mut bytes) = byte;
        }
        if let Some(once) = metadata::strip(format, &bytes) {
            let twice = metadata::strip(format, &once.bytes).map(|twice| twice.bytes);
            prop_assert_eq!(twice, Some(once.bytes));
        }
    }
}
