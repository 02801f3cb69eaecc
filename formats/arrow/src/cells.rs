//! The columns of a batch, read cell by cell. Integers, texts and their dictionaries are read in place. Anything else is converted
//! to JSON.
//!
//! Times and durations are nanoseconds. A float that is whole is an integer: data frames make floats of integers where a cell
//! of the column is missing. NaN is a missing cell.

use arrow_array::cast::AsArray;
use arrow_array::types::{
    ArrowPrimitiveType, Date32Type, Date64Type, Decimal32Type, Decimal64Type, Decimal128Type, Decimal256Type,
    DecimalType, DurationMicrosecondType, DurationMillisecondType, DurationNanosecondType,
    DurationSecondType, Float16Type, Float32Type, Float64Type, Int8Type, Int16Type, Int32Type, Int64Type,
    Time32MillisecondType, Time32SecondType, Time64MicrosecondType, Time64NanosecondType,
    TimestampMicrosecondType, TimestampMillisecondType, TimestampNanosecondType, TimestampSecondType,
    UInt8Type, UInt16Type, UInt32Type, UInt64Type,
};
use arrow_array::{Array, ArrayRef, BooleanArray, LargeStringArray, StringArray, StringViewArray};
use arrow_buffer::NullBuffer;
use arrow_schema::{DataType, TimeUnit};
use std::borrow::Cow;
use std::fmt::Write as _;
use tribunal_checker::history::Datum;
use tribunal_formats::columns::Cell;
use tribunal_formats::columns::strings::VerbatimStrings;

/// A column of a batch.
pub(crate) enum Column<'a> {
    /// All cells are empty.
    Nothing,
    Bools(&'a BooleanArray),
    Ints(Cow<'a, [i64]>, Option<&'a NullBuffer>),
    Texts(&'a StringArray),
    LargeTexts(&'a LargeStringArray),
    TextViews(&'a StringViewArray),
    /// For each row, the index of its value.
    Dictionary(Vec<usize>, Option<&'a NullBuffer>, Box<Column<'a>>),
    Made(Vec<Made>),
    /// Strings, and for each row the JSON of its string if that stands for itself.
    Quoted(Box<Column<'a>>, Vec<Option<Box<str>>>),
}

/// A cell that had to be converted.
pub(crate) enum Made {
    Missing,
    Int(i64),
    Json(Box<str>),
}

impl<'a> Column<'a> {
    /// Makes a column ready.
    ///
    /// # Errors
    /// The name of its type, if that type is not supported.
    pub(crate) fn new(array: &'a ArrayRef) -> Result<Self, String> {
        use DataType::{
            Boolean, Date32, Date64, Decimal32, Decimal64, Decimal128, Decimal256, Dictionary, Duration,
            Float16, Float32, Float64, Int8, Int16, Int32, Int64, LargeUtf8, Null, Time32, Time64, Timestamp,
            UInt8, UInt16, UInt32, UInt64, Utf8, Utf8View,
        };
        Ok(match array.data_type() {
            Null => Self::Nothing,
            _ if array.null_count() == array.len() => Self::Nothing,
            Boolean => Self::Bools(array.as_boolean()),
            Utf8 => Self::Texts(array.as_string()),
            LargeUtf8 => Self::LargeTexts(array.as_string()),
            Utf8View => Self::TextViews(array.as_string_view()),
            Int64 => Self::Ints(Cow::Borrowed(array.as_primitive::<Int64Type>().values()), array.nulls()),
            Int8 => widened::<Int8Type>(array),
            Int16 => widened::<Int16Type>(array),
            Int32 => widened::<Int32Type>(array),
            UInt8 => widened::<UInt8Type>(array),
            UInt16 => widened::<UInt16Type>(array),
            UInt32 => widened::<UInt32Type>(array),
            UInt64 => made::<UInt64Type>(array, |int| {
                i64::try_from(int).map_or_else(|_| Made::Json(int.to_string().into()), Made::Int)
            }),
            Float16 => made::<Float16Type>(array, |float| of_float(float.to_f64(), || float.to_string())),
            Float32 => made::<Float32Type>(array, |float| of_float(float.into(), || format!("{float:?}"))),
            Float64 => made::<Float64Type>(array, |float| of_float(float, || format!("{float:?}"))),
            Decimal32(..) => decimals::<Decimal32Type>(array),
            Decimal64(..) => decimals::<Decimal64Type>(array),
            Decimal128(..) => decimals::<Decimal128Type>(array),
            Decimal256(..) => decimals::<Decimal256Type>(array),
            Time32(TimeUnit::Second) => times_of_day::<Time32SecondType>(array, 0),
            Time32(TimeUnit::Millisecond) => times_of_day::<Time32MillisecondType>(array, 3),
            Time64(TimeUnit::Microsecond) => times_of_day::<Time64MicrosecondType>(array, 6),
            Time64(TimeUnit::Nanosecond) => times_of_day::<Time64NanosecondType>(array, 9),
            Timestamp(TimeUnit::Second, _) => scaled::<TimestampSecondType>(array, 1_000_000_000),
            Timestamp(TimeUnit::Millisecond, _) => scaled::<TimestampMillisecondType>(array, 1_000_000),
            Timestamp(TimeUnit::Microsecond, _) => scaled::<TimestampMicrosecondType>(array, 1_000),
            Timestamp(TimeUnit::Nanosecond, _) => scaled::<TimestampNanosecondType>(array, 1),
            Duration(TimeUnit::Second) => scaled::<DurationSecondType>(array, 1_000_000_000),
            Duration(TimeUnit::Millisecond) => scaled::<DurationMillisecondType>(array, 1_000_000),
            Duration(TimeUnit::Microsecond) => scaled::<DurationMicrosecondType>(array, 1_000),
            Duration(TimeUnit::Nanosecond) => scaled::<DurationNanosecondType>(array, 1),
            Date32 => scaled::<Date32Type>(array, 86_400_000_000_000),
            Date64 => scaled::<Date64Type>(array, 1_000_000),
            Dictionary(..) => {
                let dictionary = array.as_any_dictionary();
                let values = Self::new(dictionary.values())?;
                Self::Dictionary(dictionary.normalized_keys(), dictionary.keys().nulls(), Box::new(values))
            }
            other => {
                if !is_nested(other) {
                    return Err(other.to_string());
                }
                let cell = |row| match array.is_null(row) {
                    true => Ok(Made::Missing),
                    false => nested(array, row).map(|json| Made::Json(json.into())),
                };
                Self::Made((0..array.len()).map(cell).collect::<Result<_, _>>()?)
            }
        })
    }

    /// Like [`new`](Self::new), for a column of a table. Its `verbatim` strings become JSON strings.
    pub(crate) fn of_table(array: &'a ArrayRef, verbatim: &VerbatimStrings) -> Result<Self, String> {
        let column = Self::new(array)?;
        let quoted = |row| match column.cell(row) {
            Cell::Text(text) if verbatim.contains(text) => Some(Datum::text(text).to_string().into()),
            _ => None,
        };
        if !is_string(array.data_type()) || (0..array.len()).all(|row| quoted(row).is_none()) {
            return Ok(column);
        }

        let quoted = (0..array.len()).map(quoted).collect();
        Ok(Self::Quoted(Box::new(column), quoted))
    }

    /// The cell in a row.
    #[inline]
    pub(crate) fn cell(&self, row: usize) -> Cell<'_> {
        let is_null = |nulls: &Option<&NullBuffer>| nulls.is_some_and(|nulls| nulls.is_null(row));
        match self {
            Self::Ints(ints, nulls) if !is_null(nulls) => Cell::Int(ints[row]),
            Self::Texts(texts) if texts.is_valid(row) => Cell::Text(texts.value(row)),
            Self::LargeTexts(texts) if texts.is_valid(row) => Cell::Text(texts.value(row)),
            Self::TextViews(texts) if texts.is_valid(row) => Cell::Text(texts.value(row)),
            Self::Dictionary(places, nulls, values) if !is_null(nulls) => values.cell(places[row]),
            Self::Bools(bools) if bools.is_valid(row) => Cell::Bool(bools.value(row)),
            Self::Made(cells) => match &cells[row] {
                Made::Missing => Cell::Missing,
                Made::Int(int) => Cell::Int(*int),
                Made::Json(json) => Cell::Json(json),
            },
            Self::Quoted(strings, quoted) => {
                quoted[row].as_deref().map_or_else(|| strings.cell(row), Cell::Json)
            }
            _ => Cell::Missing,
        }
    }
}

/// Integers of fewer bits.
fn widened<T: ArrowPrimitiveType<Native: Into<i64>>>(array: &ArrayRef) -> Column<'_> {
    let ints = array.as_primitive::<T>().values().iter().map(|&int| int.into()).collect();
    Column::Ints(Cow::Owned(ints), array.nulls())
}

/// Cells that are converted one by one.
fn made<T: ArrowPrimitiveType>(array: &ArrayRef, cell: impl Fn(T::Native) -> Made) -> Column<'_> {
    let values = array.as_primitive::<T>();
    Column::Made(values.iter().map(|value| value.map_or(Made::Missing, &cell)).collect())
}

/// Times of another unit, in nanoseconds. A number too large for 64 bits is kept as text, and refused later as a time.
fn scaled<T: ArrowPrimitiveType<Native: Into<i64>>>(array: &ArrayRef, nanoseconds: i64) -> Column<'_> {
    made::<T>(array, |time| {
        let time: i64 = time.into();
        let long = || Made::Json((i128::from(time) * i128::from(nanoseconds)).to_string().into());
        time.checked_mul(nanoseconds).map_or_else(long, Made::Int)
    })
}

/// Times of day with so many digits of a second. They become text, so that the reader looks for midnight.
fn times_of_day<T: ArrowPrimitiveType<Native: Into<i64>>>(array: &ArrayRef, digits: u8) -> Column<'_> {
    let second = 10_i64.pow(digits.into());
    made::<T>(array, |time| {
        let time: i64 = time.into();
        let seconds = time / second;
        let mut text = format!("{:02}:{:02}:{:02}", seconds / 3600, seconds / 60 % 60, seconds % 60);
        if digits > 0 {
            _ = write!(text, ".{:01$}", time % second, usize::from(digits));
        }
        Made::Json(format!("\"{text}\"").into())
    })
}

fn decimals<T: DecimalType>(array: &ArrayRef) -> Column<'_> {
    let decimals = array.as_primitive::<T>();
    let cell = |row| match array.is_null(row) {
        true => Made::Missing,
        false => of_decimal(&decimals.value_as_string(row), decimals.scale() > 0),
    };
    Column::Made((0..array.len()).map(cell).collect())
}

/// Below this, a float can hold every whole number.
const EXACT: f64 = 9_007_199_254_740_992.0;

fn of_float(float: f64, text: impl FnOnce() -> String) -> Made {
    if float.is_nan() {
        return Made::Missing;
    }
    if float.is_infinite() {
        return Made::Json(Datum::text(&text()).to_string().into());
    }
    #[expect(clippy::cast_possible_truncation, reason = "it is whole, and small enough")]
    match float.fract() == 0.0 && float.abs() <= EXACT {
        true => Made::Int(float as i64),
        false => Made::Json(text().into()),
    }
}

/// A decimal number, as text, without trailing zeros.
fn of_decimal(text: &str, has_fraction: bool) -> Made {
    let text = if has_fraction { text.trim_end_matches('0').trim_end_matches('.') } else { text };
    text.parse().map_or_else(|_| Made::Json(text.into()), Made::Int)
}

fn is_nested(data_type: &DataType) -> bool {
    use DataType::{
        Binary, BinaryView, FixedSizeBinary, FixedSizeList, LargeBinary, LargeList, List, Map, Struct, Union,
    };
    matches!(
        data_type,
        List(_)
            | LargeList(_)
            | FixedSizeList(..)
            | Struct(_)
            | Map(..)
            | Union(..)
            | Binary
            | LargeBinary
            | BinaryView
            | FixedSizeBinary(_)
    )
}

/// A nested or binary value as JSON.
fn nested(array: &ArrayRef, row: usize) -> Result<String, String> {
    Ok(match array.data_type() {
        DataType::List(_) => items(&array.as_list::<i32>().value(row))?,
        DataType::LargeList(_) => items(&array.as_list::<i64>().value(row))?,
        DataType::FixedSizeList(..) => items(&array.as_fixed_size_list().value(row))?,
        DataType::Struct(fields) => {
            let columns = array.as_struct().columns();
            object(
                fields
                    .iter()
                    .zip(columns)
                    .map(|(field, column)| Ok((field.name().clone(), json(column, row)?))),
            )?
        }
        DataType::Map(..) => {
            let entries = array.as_map().value(row);
            let (names, values) = (entries.column(0), entries.column(1));
            let name = |row| Column::new(names).map(|column| plain(column.cell(row)));
            object((0..entries.len()).map(|row| Ok((name(row)?, json(values, row)?))))?
        }
        DataType::Union(..) => {
            let union = array.as_union();
            json(&union.value(row), 0)?
        }
        DataType::Binary => bytes(array.as_binary::<i32>().value(row)),
        DataType::LargeBinary => bytes(array.as_binary::<i64>().value(row)),
        DataType::BinaryView => bytes(array.as_binary_view().value(row)),
        DataType::FixedSizeBinary(_) => bytes(array.as_fixed_size_binary().value(row)),
        other => return Err(other.to_string()),
    })
}

fn items(values: &ArrayRef) -> Result<String, String> {
    let column = Column::new(values)?;
    let items: Vec<String> = (0..values.len()).map(|row| spelled(column.cell(row))).collect();
    Ok(format!("[{}]", items.join(",")))
}

/// An object; members without a value are left out.
fn object(members: impl Iterator<Item = Result<(String, String), String>>) -> Result<String, String> {
    let mut text = String::from("{");
    for member in members {
        let (name, value) = member?;
        if value != "null" {
            text.push_str(if text.len() > 1 { "," } else { "" });
            _ = write!(text, "{}:{value}", Datum::text(&name));
        }
    }
    Ok(text + "}")
}

/// One cell of a column as JSON.
fn json(array: &ArrayRef, row: usize) -> Result<String, String> {
    let one = array.slice(row, 1);
    Ok(spelled(Column::new(&one)?.cell(0)))
}

pub(crate) fn is_string(data_type: &DataType) -> bool {
    match data_type {
        DataType::Dictionary(_, values) => is_string(values),
        other => matches!(other, DataType::Utf8 | DataType::LargeUtf8 | DataType::Utf8View),
    }
}

/// A nested cell as JSON. Inside another cell, a text is always a JSON string.
pub(crate) fn spelled(cell: Cell<'_>) -> String {
    match cell {
        Cell::Missing => "null".into(),
        Cell::Bool(bool) => bool.to_string(),
        Cell::Int(int) => int.to_string(),
        Cell::Text(text) => Datum::text(text).to_string(),
        Cell::Json(json) => json.to_owned(),
    }
}

/// A cell as the name of a member.
fn plain(cell: Cell<'_>) -> String {
    match cell {
        Cell::Text(text) => text.to_owned(),
        cell => spelled(cell),
    }
}

/// Bytes as text if they are valid text, otherwise as hexadecimal digits.
fn bytes(bytes: &[u8]) -> String {
    let text = std::str::from_utf8(bytes).map_or_else(
        |_| bytes.iter().fold(String::from("0x"), |text, byte| format!("{text}{byte:02x}")),
        str::to_owned,
    );
    Datum::text(&text).to_string()
}
