//! The kinds of assumptions. The table in `docs/mapping.md` is generated from this one.

macro_rules! kinds {
    ($($kind:ident: $recorded:literal, $taken:literal, $other:literal;)+) => {
        /// What an assumption is about.
        #[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Debug)]
        pub enum AssumptionKind {
            $(#[doc = $recorded] $kind,)+
        }

        impl AssumptionKind {
            /// All kinds, in the order of the manual.
pub const ALL: &[Self] = &[$(Self::$kind),+];

            /// What is recorded, how it is read, and which other reading is checked.
            pub fn description(self) -> [&'static str; 3] {
                match self {
                    $(Self::$kind => [$recorded, $taken, $other],)+
                }
            }
        }
    };
}

kinds! {
    FieldName:
        "a field with another name, such as `started_at`, or whose values are functions or statuses",
        "the standard field",
        "without times, an unused field names the client, and not `thread` or the like";
    FunctionName:
        "another name for a function, such as `upsert`, `select` or `incrby`",
        "the standard function. `put` with `take` is a queue, and `lpush` with `lpop` is a stack",
        "`replace`, `insert` and `remove` are those of a map; a queue with a `drain` is no bag";
    Layout:
        "arguments, results or balances inside objects and pairs; Go's zeros; numbers that come back as strings or floats",
        "the plain values",
        "under a header, the result as recorded; without invocations, Jepsen's pairs have keys";
    ResultWord:
        "a word or a number in place of a result",
        "1 and 0, `applied`, `swapped` and `acquired` are yes or no. `\"nil\"`, `EmptyException` and `{}` are \
         null, unless somebody stored them. `timeout` is an unknown outcome",
        "under a header, the result as recorded";
    Status:
        "an HTTP status",
        "2xx is ok, 404 and 410 found nothing, 408 and 499 are unknown, other 4xx are refusals, and the rest is unknown",
        "a redirect succeeded or failed; a cas with 403, 429 or a word such as `busy` was never tried";
    KeyPart:
        "a field such as `queue`, `topic`, `table`, `bucket`, `db` or `account`, or `addr` if there is no key",
        "part of the key",
        "it is a remark; for the first four, only if reads and updates share no value of it";
    Flag:
        "a false flag, such as `\"created\":false` or `\"current\":false`",
        "a write was refused, and a read found nothing",
        "it is a remark";
    OmittedFlag:
        "a flag that is true or absent, and never false",
        "an update without it succeeded, but the outcome of a `put-if-absent` is unknown",
        "it was refused; the `put-if-absent` wrote unless a value was there";
    ErrorWord:
        "a result such as `\"locked\"` or `\"Timeout\"` that nobody stored, or the error `denied`",
        "the result is a value. A denied removal found nothing, and a denied update had no effect",
        "the result is an unknown outcome, and `denied` is a value";
    PreviousValue:
        "the old value, returned by an update; the old or new content, returned by an append",
        "a read at that moment",
        "a nested null, a number that nobody wrote, or a value that contradicts the flag of its cas says \
         nothing; [stored flags](#old-values) are old values, or yes and no";
    Error:
        "an error or an unknown status, other than a timeout",
        "an unknown outcome, unless the record has one",
        "no effect; [nothing was there, or no](#errors); success, for a status that no read gets";
    Level:
        "a level under another name, such as `\"consistency\":\"serializable\"`",
        "the read may return an old value",
        "it is a remark";
    Failure:
        "`\"success\":false` or `\"status\":\"failed\"` without a known refusal",
        "an update had no effect, and a delete or a read without a result found nothing",
        "the outcome of the update is unknown, the delete was refused, and the read failed";
    Version:
        "a `version` or `revision` that the reads suggest is a condition",
        "the expected version, which counts the writes of its key",
        "it is the new version, is the store's, or skips numbers; the pair of a cas is the old and the new value";
    Truncated:
        "a response without an invocation",
        "the log begins in mid-run, so the first value read from a key may be its initial one",
        "only the invocation is missing";
    SeveralRuns:
        "times that pause for long or start again, in a violated history without a header",
        "one run",
        "[several runs](#several-runs-in-one-file), each on a new store";
    TimeUnit:
        "times without a unit, beside a duration",
        "the plainest unit",
        "another unit that fits";
    Order:
        "lines, indices and times that disagree",
        "[the listed order, unless the times clearly contradict it](recording.md#the-order-of-events)",
        "the other order";
    TwoLines:
        "lines without times that come in twos for each client, such as `Storing` and `Stored`",
        "each is an operation",
        "they are an invocation and its response";
    AbsentResult:
        "a successful read without a result",
        "the result was not recorded",
        "nothing was there";
    UnusedResult:
        "an unused field that [may be a result or a refusal](#fields-that-are-not-used)",
        "it does not matter",
        "it is that result, or the update was refused";
    UnusedVersion:
        "an unused `version` or `revision` whose ordered values change with the updates",
        "it does not matter",
        "it holds [the versions that the store reported](advanced/versions.md#versions-on-any-operation)";
    UnusedField:
        "any other field",
        "it does not matter",
        "each role that its values fit";
    UnusedRefusal:
        "an unused `ttl`, or an unused no on an update",
        "it does not matter",
        "keys expire; the update had no effect";
    DataType:
        "no data type",
        "the simplest one that has the functions",
        "other types that have them";
}
