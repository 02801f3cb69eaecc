//! Remembers the keys and clients that a mapping makes of several fields, so that each is put together only once.

use super::Draft;
use crate::json::Token;
use crate::templates::Shape;
use rustc_hash::FxHashMap;
use tribunal_history::history::Value;

#[derive(Default, Debug)]
pub(super) struct Names {
    by_parts: FxHashMap<Box<[u8]>, Value>,
    parts: Vec<u8>,
}

impl Draft<'_> {
    /// The handle of the name of a process or a key. `None` as for [`Shape::intern`].
    #[inline(always)]
    pub(in crate::history::native) fn intern_name(
        &mut self,
        shape: &Shape,
        data: &[Token<'_>],
    ) -> Option<Value> {
        match shape {
            // A followed history may forget its values.
            Shape::List(parts) | Shape::Client(parts) if self.followed.is_none() => {
                self.intern_parts(shape, parts, data)
            }
            _ => shape.intern(data, &mut self.builder),
        }
    }

    fn intern_parts(&mut self, shape: &Shape, parts: &[Shape], data: &[Token<'_>]) -> Option<Value> {
        let Names { by_parts, parts: bytes } = &mut self.names;
        bytes.clear();
        bytes.push(u8::from(matches!(shape, Shape::Client(_))));
        for part in parts {
            part.token(data)?.encode(bytes);
        }
        if let Some(&name) = by_parts.get(&bytes[..]) {
            return Some(name);
        }

        let name = shape.intern(data, &mut self.builder)?;
        by_parts.insert(bytes[..].into(), name);
        Some(name)
    }
}
