//! The decoding process: it limits itself, reads standard input, writes standard output, and reports on standard error.

use std::{
    fs::File,
    io::{self, BufReader, Read, Write},
    os::fd::AsFd,
    process::ExitCode,
};

use rustix::process::{Resource, Rlimit, getrlimit, setpriority_process, setrlimit};

use crate::{
    archives,
    job::{Findings, Job, JobError},
    media_type, pictures, tracks, unpacking,
};

/// The first argument of a program that is to be the decoding process. The second is the [`Job`] as JSON.
pub const ARGUMENT: &str = "--decode-file";

/// The memory of one job. 52 megapixels of 16 bits take 416 MB, and turning them as much again.
pub const MEMORY_BYTES_MAX: u64 = 1 << 30;

/// The processor time of one job, in seconds.
pub const CPU_S_MAX: u64 = 30;

const OUTPUT_BYTES_MAX: u64 = 512 << 20;

/// Does the job and returns the exit code, if the program was started as the decoding process.
#[must_use]
pub fn run_if_requested() -> Option<ExitCode> {
    let mut arguments = std::env::args_os().skip(1);
    arguments.next().filter(|first| first == ARGUMENT)?;
    let job: Job = serde_json::from_str(arguments.next()?.to_str()?).ok()?;
    let outcome = confine().map_err(JobError::from).and_then(|(input, output)| run(job, &input, &output));
    let reported = io::stderr().write_all(serde_json::json!(outcome).to_string().as_bytes());
    Some(if reported.is_ok() { ExitCode::SUCCESS } else { ExitCode::FAILURE })
}

/// Returns standard input and output, the only files that the process can use from then on.
fn confine() -> io::Result<(File, File)> {
    let (input, output) = (io::stdin().as_fd().try_clone_to_owned()?, io::stdout().as_fd().try_clone_to_owned()?);
    // Messages go first, but the lowest priority would starve uploads on a busy node. A sandbox may forbid this call.
    let _ = setpriority_process(None, 10);
    for (resource, soft, hard) in [
        (Resource::Data, MEMORY_BYTES_MAX, MEMORY_BYTES_MAX),
        // The soft limit raises its own signal, which distinguishes it from an OOM kill.
        (Resource::Cpu, CPU_S_MAX, CPU_S_MAX + 5),
        (Resource::Fsize, OUTPUT_BYTES_MAX, OUTPUT_BYTES_MAX),
        (Resource::Core, 0, 0),
        (Resource::Nproc, 0, 0),
        (Resource::Nofile, 0, 0),
    ] {
        let most = getrlimit(resource).maximum.unwrap_or(u64::MAX);
        setrlimit(resource, Rlimit { current: Some(soft.min(most)), maximum: Some(hard.min(most)) })?;
    }
    Ok((input.into(), output.into()))
}

pub(crate) fn run(job: Job, input: &File, mut output: &File) -> Result<Findings, JobError> {
    if let Job::Unpack { entry_bytes } = job {
        let holds_too_much = unpacking::exceeds(BufReader::new(input), input.metadata()?.len(), entry_bytes);
        return Ok(Findings { holds_too_much, ..Findings::default() });
    }
    let mut bytes = Vec::new();
    input.take(media_type::HEAD_BYTES as u64).read_to_end(&mut bytes)?;
    let media_type = tracks::media_type(media_type::of(&bytes), &bytes, input);
    let mut findings = Findings { media_type: media_type.to_owned(), ..Findings::default() };
    if !media_type::is_picture(media_type) {
        return archives::check(&bytes, input).map(|()| findings);
    }
    pictures::check_size(input.metadata()?.len())?;
    input.take(u64::MAX).read_to_end(&mut bytes)?;
    let picture = pictures::Picture::open(media_type, bytes)?;
    (findings.dimensions, findings.animated) = (Some(picture.upright_dimensions()), picture.is_animated());
    match job {
        Job::Inspect | Job::Unpack { .. } => {}
        Job::Clean => output.write_all(&picture.cleaned()?)?,
        Job::Resize(variant) => {
            let (webp, placeholder) = picture.resized(variant)?;
            output.write_all(&webp)?;
            findings.placeholder = Some(placeholder);
        }
    }
    Ok(findings)
}
