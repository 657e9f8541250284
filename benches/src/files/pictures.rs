//! Variants of a photo, by the node's decoding process and by ImageMagick, each on one core.

use std::{
    fs::{self, File},
    path::Path,
    process::{Command, Stdio},
    time::Instant,
};

use anyhow::{Context, Result, ensure};

use crate::{community::quantile, report::Figure};

const RUNS: usize = 5;

/// Runs a program that turns `photo` into WebP. Returns its milliseconds and its peak memory in megabytes.
fn run(program: &Path, arguments: &str, photo: &Path, folder: &Path) -> Result<[f64; 2]> {
    let (peak, output, mut time) = (folder.join("peak"), folder.join("variant"), Command::new("time"));
    time.args(["-f", "%M", "-o"]).arg(&peak).arg(program).args(arguments.split(' ')).stderr(Stdio::null());
    time.env("MAGICK_THREAD_LIMIT", "1").env("MIMALLOC_ARENA_RESERVE", "64MiB");
    let began = Instant::now();
    time.stdin(File::open(photo)?).stdout(File::create(&output)?).status().context("starting GNU time")?;
    let ms = began.elapsed().as_secs_f64() * 1e3;
    ensure!(fs::read(output)?.starts_with(b"RIFF"), "{} has made no WebP", program.display());
    Ok([ms, fs::read_to_string(peak)?.trim().parse::<f64>()? * 1_024.0 / 1e6])
}

pub(super) fn measure(hubbub: &Path, convert: &Path, photo: &Path, folder: &Path) -> Result<Vec<Figure>> {
    let mut figures = Vec::new();
    for (variant, side) in [("Small", 160), ("Medium", 960), ("Large", 2_048)] {
        let resize = format!("jpeg:- -resize {side}x{side} -strip -quality 78 webp:-");
        let programs = [
            (convert, resize.clone()),
            // With this hint libjpeg decodes at a fraction of the size.
            (convert, format!("-define jpeg:size={side}x{side} {resize}")),
            (hubbub, format!(r#"--decode-file {{"Resize":"{variant}"}}"#)),
        ];
        let mut runs = [Vec::new(), Vec::new(), Vec::new()];
        for _ in 0..RUNS {
            for (samples, (program, arguments)) in runs.iter_mut().zip(&programs) {
                samples.push(run(program, arguments, photo, folder)?);
            }
        }
        for (at, unit) in ["ms", "MB"].into_iter().enumerate() {
            let [plain, hinted, ours] =
                runs.each_ref().map(|runs| quantile(runs.iter().map(|run| run[at]).collect(), 0.5));
            figures.push(Figure::new(format!("{side} pixels, ImageMagick"), plain, unit));
            figures.push(Figure::new("the same with `jpeg:size`", hinted, unit));
            figures.push(Figure::new("the same, Hubbub", ours, unit).at_most(plain));
        }
    }
    Ok(figures)
}
