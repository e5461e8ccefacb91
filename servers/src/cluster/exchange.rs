//! Names the kind of a request and the beginning of its reply, for protocols of text.

use scenarios::log_lines::plain_words;

/// A longer word is data.
const WORD_MAX: usize = 24;

/// A request with its result.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) struct Exchange {
    /// Its kinds, from the general to the particular: `PUT` and `PUT /orders`. A binary request has the kind "".
    pub kinds: Vec<String>,
    /// How the answer begins: `+`, `ERR`, `HTTP 2xx`, or `#` for data. `None` if the request was not served.
    pub reply: Option<String>,
}

impl Exchange {
    /// Both texts are only the first bytes.
    pub(super) fn of(request: &str, reply: Option<String>) -> Exchange {
        let method = first_word(request).unwrap_or_default();
        let target = request.strip_prefix(method).and_then(|rest| rest.strip_prefix(" /"));
        let path = target.and_then(|it| it.split([' ', '?']).next()).unwrap_or_default();
        // Any part of a path may be a key, so each of its beginnings is a kind.
        let ends = path.match_indices('/').map(|(at, _)| at).chain([path.len()]).filter(|end| *end > 0);
        let general =
            |part: &str| if part.contains(|it: char| it.is_ascii_digit()) { "N".into() } else { part.to_string() };
        let paths = ends.map(|end| path[..end].split('/').map(general).collect::<Vec<_>>().join("/"));
        let kinds = [method.to_string()].into_iter().chain(paths.map(|path| format!("{method} /{path}"))).collect();
        Exchange { kinds, reply: reply.map(|it| beginning(&it)) }
    }
}

/// The first word, if only text comes before it, as the lengths in Redis's protocol do.
fn first_word(text: &str) -> Option<&str> {
    let text = text.split(|it: char| !it.is_ascii_graphic() && !it.is_ascii_whitespace()).next()?;
    plain_words(text).next().filter(|word| word.len() <= WORD_MAX && text.find(word).is_some_and(|at| at <= WORD_MAX))
}

fn beginning(reply: &str) -> String {
    if let Some(class) = reply.strip_prefix("HTTP/1.").and_then(|rest| rest.get(2..3)) {
        return format!("HTTP {class}xx");
    }
    let is_text = reply.chars().all(|it| it.is_ascii_graphic() || it.is_ascii_whitespace());
    let word = first_word(reply).filter(|word| reply.starts_with(word));
    let mark = reply.get(..1).filter(|_| reply.starts_with(|it: char| it.is_ascii_punctuation()));
    word.or(mark).filter(|_| is_text).unwrap_or("#").into()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn requests_and_replies_are_named_without_their_data() {
        for (request, reply, kinds, beginning) in [
            ("PUT /orders/17?a=b HTTP/1.1\r\n", "HTTP/1.1 201 Created", "PUT,PUT /orders,PUT /orders/N", "HTTP 2xx"),
            ("GET / HTTP/1.0\r\n", "HTTP/1.0 404 Not Found", "GET", "HTTP 4xx"),
            ("*2\r\n$3\r\nGET\r\n$1\r\nk\r\n", "-LOADING\r\n", "GET", "-"),
            ("add 17\n", "ERR closed\n", "add", "ERR"),
            ("read\n", "17 apples\n", "read", "#"),
            ("Q\0\0\0select", "CT\0\0", "", "#"),
        ] {
            let exchange = Exchange::of(request, Some(reply.into()));
            assert_eq!((&*exchange.kinds.join(","), exchange.reply.as_deref()), (kinds, Some(beginning)));
        }
    }
}
