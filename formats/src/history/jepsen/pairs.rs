//! Takes the key out of the value of an event, where values are `[key value]` pairs.

use super::mapper::{Client, Keys, Kind, Mapper};
use crate::error::FormatError;
use crate::event::{Event, Field, Name};
use crate::keyed::{Evidence, evidence};
use crate::meaning::{Parts, triple};
use crate::scan::Token;
use tribunal_history::history::Function;

impl Mapper<'_> {
    /// The value of an event, and the key that it may contain.
    pub(super) fn parts(&self, event: &Event<'_>, client: Client) -> Result<Parts, FormatError> {
        let field = event.field(Name::Value);
        let whole = Parts { value: field.map(|field| field.node), ..Parts::default() };
        let function = client.verb.function();
        let is_nil = field.is_none_or(|field| event.tape().token(field.node) == Token::Nil);

        match client.kind {
            // A user's data type may have calls without a key among those with one.
            _ if function == Function::Call => {
                let pair = whole.value.and_then(|value| event.tape().pair(value));
                let pair = pair.filter(|_| matches!(self.keys, Keys::Keyed));
                Ok(pair.map_or(whole, |[key, value]| Parts { key: Some(key), value: Some(value), ..whole }))
            }
            Kind::Invoke => self.call_parts(event, client.verb.shape()),
            // A response may leave out everything except the result of a read.
            Kind::Ok
                if matches!(self.keys, Keys::Keyed)
                    && (!is_nil || field.is_some() && function.returns_value()) =>
            {
                self.keyed_parts(event, function, field)
            }
            _ => Ok(whole),
        }
    }

    /// Splits the value of a call, and checks it against the decision about keys.
    fn call_parts(&self, event: &Event<'_>, function: Function) -> Result<Parts, FormatError> {
        let field = event.field(Name::Value);
        let value = field.map(|field| field.node);
        match self.keys {
            Keys::Keyed => self.keyed_parts(event, function, field),
            Keys::Plain { forced: false }
                if evidence(event.tape(), event.bytes, function, value) == Evidence::Keyed
                    && event.field(Name::Key).is_none() =>
            {
                Err(self.wrong(event, field, "a value without a key, as in the calls before it").help(MIXED))
            }
            _ => Ok(Parts { value, ..Parts::default() }),
        }
    }

    fn keyed_parts(
        &self,
        event: &Event<'_>,
        function: Function,
        field: Option<Field>,
    ) -> Result<Parts, FormatError> {
        if let Some([key, value]) = field.and_then(|field| event.tape().pair(field.node)) {
            return Ok(Parts { key: Some(key), value: Some(value), ..Parts::default() });
        }
        let first = |field: Field| {
            let mut items = event.tape().items(field.node);
            Some([items.next()?, items.next()?, items.next()?])
        };
        let items = match function {
            Function::Read => field.and_then(first),
            _ => field.and_then(|field| triple(event.tape(), field.node)),
        };
        match items {
            Some([key, old, new]) if function == Function::Cas => {
                Ok(Parts { key: Some(key), swap: Some([old, new]), ..Parts::default() })
            }
            // The content of a set may follow its key.
            Some([key, ..]) if function == Function::Read => {
                Ok(Parts { key: Some(key), value: field.map(|field| field.node), swap: None, rest: true })
            }
            _ => Err(self
                .wrong(event, field, "a :value that is [key value], as in the calls before it")
                .help(MIXED)),
        }
    }
}

const MIXED: &str = "a history has keys in the values of all its operations, or of none";
