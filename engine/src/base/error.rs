//! The errors that are shown to the user. Each is one line: what failed, where, and what to do next.

use std::fmt;
use std::path::Path;

use crate::base::exit;

/// The reason why a command failed.
#[derive(Debug)]
pub enum Error {
    /// Wrong arguments, an unknown name, or an invalid file.
    Usage(String),
    /// A file could not be read or written.
    Io(String),
    /// The command cannot find out what it was asked.
    Undecided(String),
    /// A bug of vopr itself.
    Internal(String),
}

impl Error {
    /// A usage error.
    pub fn usage(message: impl Into<String>) -> Self {
        Error::Usage(message.into())
    }

    /// An error while doing `what` with the file or directory at `path`. `next` suggests what to do about it.
    pub fn io(what: &str, path: &Path, error: &std::io::Error, next: &str) -> Self {
        Error::Io(format!("cannot {what} {}: {error}; {next}", path.display()))
    }

    /// The error of a write to standard output. There is none if the reader closed the pipe (`vopr ... | head`): the
    /// command goes on, since its exit code and its files count whether or not anybody reads the text.
    pub fn output(written: std::io::Result<()>) -> Result<(), Self> {
        match written {
            Err(error) if error.kind() != std::io::ErrorKind::BrokenPipe => {
                Err(Error::Io(format!("cannot write to the standard output: {error}; send it somewhere with room")))
            }
            _ => Ok(()),
        }
    }

    /// The exit code.
    pub fn exit_code(&self) -> u8 {
        match self {
            Error::Usage(_) => exit::USAGE,
            Error::Io(_) => exit::IO,
            Error::Undecided(_) => exit::UNDECIDED,
            Error::Internal(_) => exit::INTERNAL,
        }
    }
}

impl fmt::Display for Error {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Error::Usage(message) | Error::Io(message) | Error::Undecided(message) => f.write_str(message),
            Error::Internal(message) => write!(f, "{message}; this is a bug in vopr, please report it"),
        }
    }
}

impl std::error::Error for Error {}

/// The end of an error message about an unknown name: `did you mean ...?` with the nearest known name, or `otherwise`.
pub fn suggestion<'a>(name: &str, known: impl IntoIterator<Item = &'a str>, otherwise: &str) -> String {
    let nearest = known
        .into_iter()
        .map(|candidate| (strsim::jaro_winkler(name, candidate), candidate))
        .max_by(|one, other| one.0.total_cmp(&other.0));
    match nearest {
        Some((likeness, candidate)) if likeness > 0.7 => format!("did you mean `{candidate}`?"),
        _ => otherwise.to_string(),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_nearest_name_is_suggested_if_it_is_similar() {
        let names = ["baseline", "combined", "gray_failures"];
        assert_eq!(suggestion("basline", names, "see the list"), "did you mean `baseline`?");
        assert_eq!(suggestion("gray_failure", names, "see the list"), "did you mean `gray_failures`?");
        assert_eq!(suggestion("zzz", names, "see the list"), "see the list");
    }
}
