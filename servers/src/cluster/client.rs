//! The output of a client process: replies, and log lines between them.

use serde_json::Value;

/// A reply that spans lines may have this many bytes.
const REPLY_BYTES_MAX: usize = 1 << 20;

/// A client process. It carries out one request at a time.
#[derive(Clone, Debug, Default)]
pub(super) struct Client {
    /// The world's client whose session this process is; `None` until the first one takes it.
    pub owner: Option<u16>,
    /// The ticket and the request whose reply it owes.
    pub owed: Option<(u64, Value)>,
    /// The lines so far of a reply that is not complete.
    unfinished: String,
}

/// What a line of a client's standard output is.
#[derive(Debug, PartialEq)]
pub(super) enum Said {
    Log,
    Reply(u64, Value),
    /// The client breaks the protocol, as these words say.
    Mistake(String),
}

impl Client {
    pub(super) fn read(&mut self, line: &str) -> Said {
        let text = std::mem::take(&mut self.unfinished) + line.trim_start_matches('\u{feff}');
        if !text.trim_start().starts_with('{') {
            return Said::Log;
        }
        let mut reply = match serde_json::from_str::<Value>(&text) {
            Ok(reply) => reply,
            Err(error) if error.is_eof() && text.len() < REPLY_BYTES_MAX => {
                self.unfinished = text;
                return Said::Log;
            }
            Err(_) if text.contains("_ok") => {
                return Said::Mistake(format!("a client printed `{text:.200}`, which is not JSON"));
            }
            Err(_) => return Said::Log,
        };
        let is_reply = |kind: &&str| ["ok", "error"].contains(kind) || kind.ends_with("_ok");
        let Some(kind) = reply["type"].as_str().filter(is_reply) else { return Said::Log };
        let Some((ticket, request)) = self.owed.take() else {
            return Said::Mistake(format!("a client printed the reply `{text:.200}` without a request"));
        };
        let wanted = format!("{}_ok", request["type"].as_str().unwrap_or_default());
        if kind != wanted && kind != "error" {
            return Said::Mistake(format!(
                "`{text:.200}` is no reply to `{request}`; its type must be `{wanted}` or `error`"
            ));
        }
        if wanted != "echo_ok" {
            normalize(&mut reply);
        }
        Said::Reply(ticket, reply)
    }
}

/// Servers store numbers as text, and some languages print them as floats. An empty string stands for no value.
fn normalize(value: &mut Value) {
    let text = match value {
        Value::Array(items) => return items.iter_mut().for_each(normalize),
        Value::Object(fields) => return fields.values_mut().for_each(normalize),
        Value::String(text) if text.is_empty() => return *value = Value::Null,
        Value::String(text) => text.clone(),
        Value::Number(number) if number.is_f64() => number.to_string().trim_end_matches(".0").to_string(),
        _ => return,
    };
    // `007` may be an id that differs from `7`.
    if let Some(number) = text.parse::<i64>().ok().filter(|number| number.to_string() == text) {
        *value = number.into();
    }
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::*;

    fn read(text: &str) -> Said {
        let mut client = Client { owed: Some((1, json!({"type": "read"}))), ..Client::default() };
        text.split('\n').map(|line| client.read(line)).find(|said| *said != Said::Log).unwrap_or(Said::Log)
    }

    #[test]
    fn a_reply_is_found_among_log_lines_and_its_numbers_may_be_text() {
        for text in [
            "Connected\n{\"level\":\"info\"}\n{\"type\":\"read_ok\",\"value\":7}\r",
            "\u{feff}{\"type\":\"read_ok\",\"value\":\"7\"}",
            "{\n\"type\": \"read_ok\",\n\"value\": 7.0\n}",
        ] {
            assert_eq!(read(text), Said::Reply(1, json!({"type": "read_ok", "value": 7})), "{text}");
        }
    }

    #[test]
    fn a_reply_of_another_form_is_the_mistake_of_the_client() {
        for text in ["{'type': 'read_ok'}", "{\"type\":\"ok\"}", "{\"type\":\"write_ok\"}"] {
            assert!(matches!(read(text), Said::Mistake(_)), "{text}");
        }
    }
}
