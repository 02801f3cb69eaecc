//! A run on one register whose verdict is known by construction, and the ways in which recorders write it down.

use fastrand::Rng;
use serde_json::Value;

/// The units, each with its microseconds as a power of ten.
const UNITS: [(&str, i32); 4] = [("ns", -3), ("us", 0), ("ms", 3), ("s", 6)];

/// Year, month and day before and after some midnights, with their seconds since 1970.
const NIGHTS: [([[i64; 3]; 2], i64); 4] = [
    ([[2025, 4, 30], [2025, 5, 1]], 1_746_057_600),
    ([[2025, 7, 12], [2025, 7, 13]], 1_752_364_800),
    ([[2025, 3, 4], [2025, 3, 5]], 1_741_132_800),
    ([[2025, 12, 31], [2026, 1, 1]], 1_767_225_600),
];

/// The microseconds from the end of a write to the start of the read that must see it.
pub(super) const STALE_BY: i64 = 3_000;

/// An operation. Its times are microseconds since midnight, so those before it are negative.
pub(super) struct Call {
    pub(super) client: usize,
    function: &'static str,
    value: i64,
    status: &'static str,
    start: i64,
    end: i64,
}

/// In each round, one read sees a write only because they overlap, and one must see it because they do not. So operations that are read too
/// short convict a correct run, and too long ones excuse a faulty one, in which the last read or both miss a write.
pub(super) fn run(random: &mut Rng, is_faulty: bool) -> Vec<Call> {
    let rounds = random.i64(4..9);
    let (wrong, is_lost) = (random.i64(1..rounds), random.bool());
    // Some operation begins on a whole second.
    let midnight = 20_000 * wrong + [0, 2_000, 11_000, -5_000_000][random.usize(..4)];
    let jitter = [0, 125][random.usize(..2)];

    let mut calls = Vec::new();
    for round in 0..rounds {
        let at = 20_000 * round - midnight + jitter * (round - wrong);
        let is_stale = is_faulty && round == wrong;
        let mut call = |client, function, value, status, start: i64, end: i64| {
            calls.push(Call { client, function, value, status, start: at + start, end: at + end });
        };

        call(0, "read", round - i64::from(is_stale && is_lost), "ok", 0, 8_000);
        call(1, "write", round, "ok", 2_000, 8_000);
        call(2, "read", round - i64::from(is_stale), "ok", 8_000 + STALE_BY, 15_000 + jitter);
        if round == rounds - 1 {
            call(0, "write", wrong - 1, ["fail", "rejected", "aborted"][random.usize(..3)], 9_000, 10_000);
            call(1, "write", 99, ["info", "timeout", "unknown"][random.usize(..3)], 16_000, 17_000);
            call(2, "read", 99, "ok", 18_000, 19_000);
        }
    }
    calls
}

/// What all recorders of a run have in common.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(super) enum Clock {
    SinceStart,
    Since1970,
    Iso,
    Go,
    Java,
    DayFirst,
    MonthFirst,
    TimeOfDay,
}

/// Where a recorder says which unit a number has.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(super) enum Stated {
    InName,
    InMappedName,
    InMapping,
    Nowhere,
}

/// What a recorder notes beside the start.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(super) enum Second {
    End,
    Duration,
    Event,
}

#[derive(Clone, Copy, Debug)]
pub(super) struct Recorder {
    clock: Clock,
    night: usize,
    pub(super) stated: Stated,
    pub(super) second: Second,
    units: [(&'static str, i32); 2],
    pub(super) is_table: bool,
}

impl Recorder {
    pub(super) fn any(random: &mut Rng) -> Self {
        use Clock::{DayFirst, Go, Iso, Java, MonthFirst, Since1970, SinceStart, TimeOfDay};
        use Stated::{InMappedName, InMapping, InName, Nowhere};

        let dates =
            [Iso, Go, Java, DayFirst, MonthFirst, MonthFirst, TimeOfDay, TimeOfDay][random.usize(..8)];
        let first = Self {
            clock: [SinceStart, Since1970, dates][random.usize(..3)],
            night: random.usize(..NIGHTS.len()),
            stated: [InName, InName, InMappedName, InMapping, Nowhere][random.usize(..5)],
            second: [Second::End, Second::End, Second::Duration, Second::Duration, Second::Event]
                [random.usize(..5)],
            units: [(); 2].map(|()| UNITS[random.usize(..4)]),
            is_table: random.bool(),
        };

        // Nothing could tell the units of such numbers apart.
        let is_bare = first.stated == Nowhere && first.clock == SinceStart;
        if is_bare { Self { units: [first.units[0]; 2], ..first } } else { first }
    }

    /// The recorder of another client. It has its own units where names or values can show them.
    pub(super) fn colleague(self, random: &mut Rng) -> Self {
        let own = Self::any(random);
        let units = match (self.stated, self.clock) {
            (Stated::InName, _) => own.units,
            (Stated::Nowhere, Clock::Since1970) if self.second != Second::Duration => own.units,
            _ => self.units,
        };
        let is_free = self.stated == Stated::InName && ![self.second, own.second].contains(&Second::Event);
        Self { units, is_table: own.is_table, second: if is_free { own.second } else { self.second }, ..self }
    }

    fn roles(self) -> &'static [&'static str] {
        match self.second {
            Second::End => &["start", "end"],
            Second::Duration => &["start", "duration"],
            Second::Event => &["time"],
        }
    }

    fn is_number(self, column: usize) -> bool {
        matches!(self.clock, Clock::SinceStart | Clock::Since1970) || self.roles()[column] == "duration"
    }

    fn name(self, column: usize) -> String {
        let is_mapped = matches!(self.stated, Stated::InMappedName | Stated::InMapping);
        let stem = if is_mapped { ["alpha", "omega"][column] } else { self.roles()[column] };
        let has_unit = matches!(self.stated, Stated::InName | Stated::InMappedName) && self.is_number(column);
        if has_unit { format!("{stem}_{}", self.units[column].0) } else { stem.into() }
    }

    pub(super) fn mapping(self) -> String {
        let roles = || self.roles().iter().enumerate();
        let fields =
            Vec::from_iter(roles().map(|(at, role)| format!("{role} = '{}'", self.name(at)))).join(", ");
        let units = roles().filter(|role| self.is_number(role.0));
        let units =
            units.map(|(at, role)| format!("{} = '{}'", role.replace("time", "start"), self.units[at].0));

        match self.stated {
            Stated::InName | Stated::Nowhere => String::new(),
            Stated::InMappedName => format!("fields = {{ {fields} }}"),
            Stated::InMapping => {
                format!("fields = {{ {fields} }}\nunits = {{ {} }}", Vec::from_iter(units).join(", "))
            }
        }
    }

    /// Some microseconds in the unit of a column.
    fn number(self, column: usize, microseconds: i64) -> String {
        let Ok(digits @ 1..) = u32::try_from(self.units[column].1) else {
            return (microseconds * 10_i64.pow(self.units[column].1.unsigned_abs())).to_string();
        };
        let (unit, digits) = (10_i64.pow(digits), digits as usize);
        format!("{}.{:0digits$}", microseconds / unit, microseconds % unit)
    }

    /// An instant as JSON.
    fn instant(self, column: usize, time: i64) -> String {
        let (days, epoch) = NIGHTS[self.night];
        let [year, month, day] = days[usize::from(time >= 0)];
        let (seconds, fraction) = (time.div_euclid(1_000_000).rem_euclid(86_400), time.rem_euclid(1_000_000));
        let clock =
            format!("{:02}:{:02}:{:02}.{fraction:06}", seconds / 3_600, seconds / 60 % 60, seconds % 60);

        let text = match self.clock {
            Clock::SinceStart => return self.number(column, time + 1_000_000),
            Clock::Since1970 => return self.number(column, time + epoch * 1_000_000),
            Clock::Iso => format!("{year}-{month:02}-{day:02}T{clock}Z"),
            Clock::Go => format!("{year}-{month:02}-{day:02} {clock} -0700 MST"),
            Clock::Java => format!("{year}-{month:02}-{day:02}T{clock}+09:00[Asia/Tokyo]"),
            Clock::DayFirst => format!("{day:02}/{month:02}/{year} {clock}"),
            Clock::MonthFirst => format!("{month}/{day}/{year} {clock}"),
            Clock::TimeOfDay => clock,
        };
        Value::from(text).to_string()
    }

    /// The records of an operation, each with its time, and its values as JSON.
    fn records(self, call: &Call) -> Vec<(i64, Vec<String>)> {
        let record = |word: &str, value: String, times: &[String]| {
            [&[call.client.to_string(), format!("{:?}", call.function), value, format!("{word:?}")], times]
                .concat()
        };
        let (value, start) = (call.value.to_string(), self.instant(0, call.start));

        let second = match self.second {
            Second::End => self.instant(1, call.end),
            Second::Duration => self.number(1, call.end - call.start),
            Second::Event => {
                let argument = if call.function == "read" { "null".into() } else { value.clone() };
                let outcome = match call.status {
                    "ok" => "ok",
                    "fail" | "rejected" | "aborted" => "fail",
                    _ => "info",
                };
                let response = record(outcome, value, &[self.instant(0, call.end)]);
                return vec![(call.start, record("invoke", argument, &[start])), (call.end, response)];
            }
        };
        vec![(call.start, record(call.status, value, &[start, second]))]
    }

    pub(super) fn file<'c>(self, calls: impl Iterator<Item = &'c Call>) -> String {
        let word = if self.second == Second::Event { "type" } else { "status" };
        let mut names = Vec::from(["client", "op", "value", word].map(String::from));
        names.extend((0..self.roles().len()).map(|column| self.name(column)));

        let mut records = Vec::from_iter(calls.flat_map(|call| self.records(call)));
        records.sort_by_key(|record| record.0);

        let mut text = if self.is_table { names.join(",") + "\n" } else { String::new() };
        for (_, values) in records {
            let members = names.iter().zip(&values).map(|(name, value)| format!("{name:?}:{value}"));
            text += &match self.is_table {
                true => values.join(",").replace('"', "") + "\n",
                false => format!("{{{}}}\n", Vec::from_iter(members).join(",")),
            };
        }
        text
    }
}
