//! One stream of `kimberlite-storage`, on the node's disk. The server never writes a checkpoint, and its segments have
//! 256 MiB, so no client of the server can reach that code in a run.

use kimberlite_crypto::ChainHash;
use kimberlite_storage::{AppendPipeline, Record, Storage, StorageError};
use kimberlite_types::{CheckpointPolicy, CompressionKind, Offset, StreamId};
use serde::{Deserialize, Serialize};
use serde_json::{Value, json};

const FOLDER: &str = "log";
const SEGMENT_BYTES: u64 = 1024;

/// A read returns offsets with their events. A write returns the next offset.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub enum LogRequest {
    Append {
        events: Vec<String>,
        is_pipelined: bool,
    },
    Checkpoint,
    Reopen(CompressionKind),
    Read {
        from: u64,
        bytes_max: u64,
    },
    ReadFromGenesis,
    End,
    /// Returns whether the last segment is known to have a record.
    IsSegmentBegun,
}

#[derive(Default)]
pub struct LogHost(Option<Log>);

impl LogHost {
    /// After an error, the next request opens the log again.
    pub fn answer(&mut self, request: LogRequest) -> Result<Value, StorageError> {
        let mut log = match (&request, self.0.take()) {
            (LogRequest::Reopen(compression), old) => {
                drop(old);
                Log::open(*compression)?
            }
            (_, Some(log)) => log,
            (_, None) => Log::open(CompressionKind::None)?,
        };
        let reply = log.answer(request)?;
        self.0 = Some(log);
        Ok(reply)
    }
}

struct Log {
    storage: Storage,
    stream: StreamId,
    next: Offset,
    head: Option<ChainHash>,
    is_segment_begun: bool,
}

impl Log {
    fn open(compression: CompressionKind) -> Result<Log, StorageError> {
        let (stream, policy) = (StreamId::new(1), CheckpointPolicy::default());
        let mut storage = match compression {
            CompressionKind::None => Storage::with_max_segment_size(FOLDER, policy, SEGMENT_BYTES),
            _ => Storage::with_compression(FOLDER, policy, compression),
        };
        // The read loads the manifest. Rebuilding the index is the crate's way to cut off a torn record.
        if storage.read_from(stream, Offset::ZERO, 0).is_err() {
            storage.rebuild_index(stream)?;
            storage.read_from(stream, Offset::ZERO, 0)?;
        }
        let records = storage.read_records_from_genesis(stream, Offset::ZERO, u64::MAX)?;
        Ok(Log {
            storage,
            stream,
            next: Offset::new(records.len() as u64),
            head: records.last().map(Record::compute_hash),
            is_segment_begun: false,
        })
    }

    fn answer(&mut self, request: LogRequest) -> Result<Value, StorageError> {
        let Log { ref mut storage, stream, next, head, is_segment_begun } = *self;
        let segments = storage.segment_count(stream);
        let (next, head) = match request {
            LogRequest::Append { events, is_pipelined } => {
                let events: Vec<_> = events.into_iter().map(Into::into).collect();
                if is_pipelined {
                    storage.append_batch_pipelined(stream, &events, next, head, true, &mut AppendPipeline::new(4096))?
                } else {
                    storage.append_batch(stream, events, next, head, true)?
                }
            }
            LogRequest::Checkpoint => storage.create_checkpoint(stream, next, head, next.as_u64(), true)?,
            LogRequest::Reopen(_) | LogRequest::End => return Ok(json!(next.as_u64())),
            LogRequest::IsSegmentBegun => return Ok(json!(is_segment_begun)),
            LogRequest::Read { from, bytes_max } => {
                return Ok(storage
                    .read_records_verified(stream, Offset::new(from), bytes_max)?
                    .iter()
                    .map(event)
                    .collect());
            }
            LogRequest::ReadFromGenesis => {
                let records = storage.read_records_from_genesis(stream, Offset::ZERO, u64::MAX)?;
                return Ok(records.iter().filter(|record| !record.is_checkpoint()).map(event).collect());
            }
        };
        self.is_segment_begun = storage.segment_count(stream) == segments;
        (self.next, self.head) = (next, Some(head));
        Ok(json!(next.as_u64()))
    }
}

fn event(record: &Record) -> Value {
    json!([record.offset().as_u64(), String::from_utf8_lossy(record.payload())])
}
