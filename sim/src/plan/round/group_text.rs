//! In a text, a [`Group`] may also be a bit mask, as the side of a partition is.

use std::fmt;

use serde::de::value::{MapAccessDeserializer, StrDeserializer};
use serde::de::{Error, MapAccess, Unexpected, Visitor};
use serde::{Deserialize, Deserializer, Serialize, Serializer};

use super::Group;
use crate::base::ids::ReplicaSet;

impl Serialize for Group {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        Group::serialize(self, serializer)
    }
}

impl<'de> Deserialize<'de> for Group {
    fn deserialize<D: Deserializer<'de>>(from: D) -> Result<Group, D::Error> {
        if from.is_human_readable() { from.deserialize_any(InText) } else { Group::deserialize(from) }
    }
}

struct InText;

impl<'de> Visitor<'de> for InText {
    type Value = Group;

    fn expecting(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str("a bit mask of replicas, or a group such as \"Primary\"")
    }

    fn visit_i64<E: Error>(self, mask: i64) -> Result<Group, E> {
        let mask = mask.try_into().map_err(|_| E::invalid_value(Unexpected::Signed(mask), &self))?;
        Ok(Group::Replicas(ReplicaSet(mask)))
    }

    fn visit_u64<E: Error>(self, mask: u64) -> Result<Group, E> {
        self.visit_i64(mask.try_into().unwrap_or(i64::MAX))
    }

    fn visit_str<E: Error>(self, name: &str) -> Result<Group, E> {
        Group::deserialize(StrDeserializer::new(name))
    }

    fn visit_map<A: MapAccess<'de>>(self, map: A) -> Result<Group, A::Error> {
        Group::deserialize(MapAccessDeserializer::new(map))
    }
}
