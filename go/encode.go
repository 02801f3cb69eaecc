package tribunal

import (
	"bytes"
	"encoding"
	"encoding/hex"
	"encoding/json"
	"errors"
	"fmt"
	"math"
	"math/big"
	"reflect"
	"sort"
	"strconv"
	"strings"
	"sync"
	"unicode/utf8"
)

// An encoder writes values as JSON, with the field names of encoding/json.
//
// The invariant: two values that differ never get the same JSON. encoding/json silently drops and replaces data, so it only
// gets scalars here. The encoder visits every part of a value, and either writes it or refuses the value. The README lists the
// forms that count as the same value.
type encoder struct {
	// structs maps the JSON of each named struct so far to its type. If it is nil, types are not compared.
	structs *sync.Map
}

// maxDepth stops cyclic values. Pointers and interfaces count, so it is well above the nesting that the program reads.
const maxDepth = 512

var (
	errTooDeep = errors.New("the value is cyclic or nested too deeply")

	jsonMarshalerType = reflect.TypeOf((*json.Marshaler)(nil)).Elem()
	textMarshalerType = reflect.TypeOf((*encoding.TextMarshaler)(nil)).Elem()
	jsonNumberType    = reflect.TypeOf(json.Number(""))
)

// encode returns the JSON of a value.
func (e encoder) encode(v reflect.Value, depth int) (string, error) {
	if depth > maxDepth {
		return "", errTooDeep
	}

	switch kind := v.Kind(); {
	case kind == reflect.Invalid:
		return "null", nil
	case kind == reflect.Pointer || kind == reflect.Interface:
		return e.encode(v.Elem(), depth+1)
	case isMarshaler(v.Type()):
		return e.encodeMarshaler(v, depth)
	case v.Type() == jsonNumberType:
		return encodeNumber(json.Number(v.String()))
	case (kind == reflect.Slice || kind == reflect.Map) && v.IsNil():
		return "null", nil
	case kind == reflect.Slice && v.Type().Elem().Kind() == reflect.Uint8:
		// Bytes equal the string with the same bytes, because most stores accept both.
		return encodeString(string(v.Bytes())), nil
	case kind == reflect.Slice || kind == reflect.Array:
		return e.encodeList(v, depth)
	case kind == reflect.Map:
		return e.encodeMap(v, depth)
	case kind == reflect.Struct:
		return e.encodeStruct(v, depth)
	case kind == reflect.String:
		return encodeString(v.String()), nil
	case kind == reflect.Bool:
		return strconv.FormatBool(v.Bool()), nil
	case v.CanInt():
		return strconv.FormatInt(v.Int(), 10), nil
	case v.CanUint():
		return strconv.FormatUint(v.Uint(), 10), nil
	case v.CanFloat():
		return encodeFloat(v)
	}

	return "", &json.UnsupportedTypeError{Type: v.Type()}
}

// quote returns valid UTF-8 as a JSON string.
func quote(s string) string {
	quoted, _ := json.Marshal(s)
	return string(quoted)
}

// encodeString writes a string that is not UTF-8 in hexadecimal. No other value may have that form: see encodeObject.
func encodeString(s string) string {
	if utf8.ValidString(s) {
		return quote(s)
	}
	return `{"bytes":"` + hex.EncodeToString([]byte(s)) + `"}`
}

func encodeFloat(v reflect.Value) (string, error) {
	f := v.Float()

	// Without an exponent these are read as integers, so the shortest digits, padded with zeros, would be another number.
	if f == math.Trunc(f) && math.Abs(f) < 1e21 {
		return strconv.FormatFloat(f, 'f', 0, 64), nil
	}

	var number any = f
	if v.Kind() == reflect.Float32 {
		number = float32(f)
	}
	text, err := json.Marshal(number) // refuses NaN and infinity
	return string(text), err
}

// encodeNumber refuses a number that the program would round: it keeps integers of any length, and all else as a float64.
func encodeNumber(number json.Number) (string, error) {
	marshaled, err := json.Marshal(number)
	text := string(marshaled)
	if err != nil || !strings.ContainsAny(text, ".eE") {
		return text, err
	}

	if f, err := strconv.ParseFloat(text, 64); err == nil {
		exact, ok := new(big.Rat).SetString(text)
		rounded, _ := new(big.Rat).SetString(strconv.FormatFloat(f, 'e', -1, 64))
		if ok && exact.Cmp(rounded) == 0 {
			return text, nil
		}
	}

	return "", fmt.Errorf("%s would be rounded to a float64: record it as a string", text)
}

func (e encoder) encodeList(v reflect.Value, depth int) (string, error) {
	elements := make([]string, v.Len())
	for i := range elements {
		var err error
		if elements[i], err = e.encode(v.Index(i), depth+1); err != nil {
			return "", err
		}
	}

	return "[" + strings.Join(elements, ",") + "]", nil
}

// An entry is a field of a JSON object. Its value is JSON already.
type entry struct{ name, value string }

// encodeObject writes every object: those of maps, of structs and of MarshalJSON.
func encodeObject(entries []entry) (string, error) {
	if len(entries) == 1 && entries[0].name == "bytes" && strings.HasPrefix(entries[0].value, `"`) {
		if decoded, err := hex.DecodeString(strings.Trim(entries[0].value, `"`)); err == nil && !utf8.Valid(decoded) {
			return "", fmt.Errorf(`{"bytes":%s} is how bytes that are not UTF-8 are recorded: rename the field`, entries[0].value)
		}
	}

	seen := make(map[string]bool, len(entries))
	texts := make([]string, len(entries))
	for i, entry := range entries {
		if !utf8.ValidString(entry.name) {
			return "", fmt.Errorf("the key %q is not UTF-8: record a list of pairs", entry.name)
		}
		if seen[entry.name] {
			return "", fmt.Errorf("two keys would both be recorded as %q", entry.name)
		}

		seen[entry.name] = true
		texts[i] = quote(entry.name) + ":" + entry.value
	}

	return "{" + strings.Join(texts, ",") + "}", nil
}

func (e encoder) encodeMap(v reflect.Value, depth int) (string, error) {
	entries := make([]entry, 0, v.Len())
	for pairs := v.MapRange(); pairs.Next(); {
		name, err := keyName(pairs.Key())
		if err != nil {
			return "", err
		}

		value, err := e.encode(pairs.Value(), depth+1)
		if err != nil {
			return "", err
		}
		entries = append(entries, entry{name, value})
	}

	sort.Slice(entries, func(i, j int) bool { return entries[i].name < entries[j].name })
	return encodeObject(entries)
}

// keyName returns the field name for the key of a map.
func keyName(key reflect.Value) (string, error) {
	switch kind := key.Kind(); {
	case kind == reflect.String:
		return key.String(), nil
	case kind == reflect.Pointer || kind == reflect.Interface:
		// Keys that differ in their address or dynamic type could get the same name.
	case key.Type().Implements(textMarshalerType):
		if err := checkPromotion(key, 0); err != nil {
			return "", err
		}
		text, err := key.Interface().(encoding.TextMarshaler).MarshalText()
		return string(text), err
	case key.CanInt():
		return strconv.FormatInt(key.Int(), 10), nil
	case key.CanUint():
		return strconv.FormatUint(key.Uint(), 10), nil
	}

	return "", fmt.Errorf("JSON has no keys of type %s: record a list of pairs", key.Type())
}

func (e encoder) encodeStruct(v reflect.Value, depth int) (string, error) {
	var entries []entry
	for _, field := range structFields(v.Type()) {
		value, err := v.FieldByIndexErr(field.index)
		if err != nil {
			continue // behind an embedded nil pointer
		}

		if field.dropped != "" {
			if !value.IsZero() {
				return "", lostField(v.Type(), field.goName, field.dropped)
			}
			continue
		}
		if field.omitEmpty && isEmpty(value) {
			continue
		}

		text, err := e.encode(value, depth+1)
		if err != nil {
			return "", err
		}
		if field.quoted && text != "null" {
			text = quote(text)
		}
		entries = append(entries, entry{field.name, text})
	}

	text, err := encodeObject(entries)
	if err != nil {
		return "", err
	}
	return text, e.checkType(v.Type(), text)
}

// checkType refuses a struct that differs from an earlier one only in its type, such as Deposit{5} and Withdrawal{5}.
func (e encoder) checkType(t reflect.Type, text string) error {
	if e.structs == nil || t.Name() == "" {
		return nil
	}

	if earlier, _ := e.structs.LoadOrStore(text, t); earlier != t {
		return fmt.Errorf("a %s and a %s would both be recorded as %s: add a field that tells them apart, "+
			"or convert one to the other", earlier, t, text)
	}
	return nil
}

func lostField(t reflect.Type, field, reason string) error {
	return fmt.Errorf("the field %s of %s would be lost, because %s: record a map or a string of what makes two values equal",
		field, t, reason)
}

// isMarshaler reports whether a type has MarshalJSON or MarshalText, with either kind of receiver.
func isMarshaler(t reflect.Type) bool {
	if t.Kind() != reflect.Pointer && t.Kind() != reflect.Interface {
		t = reflect.PointerTo(t)
	}
	return t.Implements(jsonMarshalerType) || t.Implements(textMarshalerType)
}

// encodeMarshaler lets a type define what its value is.
func (e encoder) encodeMarshaler(v reflect.Value, depth int) (string, error) {
	if err := checkPromotion(v, depth); err != nil {
		return "", err
	}
	return marshal(v)
}

// marshal calls MarshalJSON, or else MarshalText.
func marshal(v reflect.Value) (string, error) {
	if !v.CanInterface() {
		return "", fmt.Errorf("the embedded %s is not exported, so it cannot be marshaled", v.Type())
	}
	if !v.CanAddr() {
		addressable := reflect.New(v.Type()).Elem()
		addressable.Set(v)
		v = addressable
	}

	receiver := v.Addr().Interface()
	if _, ok := receiver.(json.Marshaler); !ok {
		text, err := receiver.(encoding.TextMarshaler).MarshalText()
		return encodeString(string(text)), err
	}

	raw, err := json.Marshal(receiver)
	if err != nil {
		return "", err
	}

	tokens := json.NewDecoder(bytes.NewReader(raw))
	tokens.UseNumber()
	text, err := reencode(tokens)
	if err != nil {
		return "", err
	}

	// Marshalers write the escape \ufffd for bytes that they drop, and decoding replaces invalid UTF-8 and lone surrogates.
	if strings.Count(text, "\ufffd") > bytes.Count(raw, []byte("\ufffd")) {
		return "", fmt.Errorf("the JSON of %s has a string that is not UTF-8, or that has lost such bytes", v.Type())
	}
	return text, nil
}

// reencode applies the rules for numbers and objects to the next value of valid JSON.
func reencode(tokens *json.Decoder) (string, error) {
	token, err := tokens.Token()
	if err != nil {
		return "", err
	}

	switch token := token.(type) {
	case json.Number:
		return encodeNumber(token)
	case json.Delim:
		return reencodeCollection(tokens, token == '{')
	}

	text, err := json.Marshal(token)
	return string(text), err
}

// reencodeCollection reads the rest of an object or a list.
func reencodeCollection(tokens *json.Decoder, isObject bool) (string, error) {
	var names, values []string
	for tokens.More() {
		if isObject {
			name, err := tokens.Token()
			if err != nil {
				return "", err
			}
			names = append(names, name.(string))
		}

		value, err := reencode(tokens)
		if err != nil {
			return "", err
		}
		values = append(values, value)
	}

	if _, err := tokens.Token(); err != nil {
		return "", err
	}
	if !isObject {
		return "[" + strings.Join(values, ",") + "]", nil
	}

	entries := make([]entry, len(names))
	for i := range entries {
		entries[i] = entry{names[i], values[i]}
	}
	return encodeObject(entries)
}

// checkPromotion refuses a struct whose marshaler is that of an embedded field, which knows nothing of the other fields.
// A struct that embeds a time.Time is marshaled as that time alone.
func checkPromotion(v reflect.Value, depth int) error {
	if v.Kind() != reflect.Struct {
		return nil
	}

	for i := 0; i < v.NumField(); i++ {
		embedded := v.Type().Field(i)
		if !embedded.Anonymous || !isMarshaler(embedded.Type) {
			continue
		}

		// Reflection does not say where a method is declared, so compare what the two write.
		if embedded.IsExported() {
			inner, err := encoder{}.encode(v.Field(i), depth+1)
			if err != nil {
				return err
			}
			if outer, err := marshal(v); err == nil && outer != inner {
				continue
			}
		}

		for j := 0; j < v.NumField(); j++ {
			if j != i && !v.Field(j).IsZero() {
				return lostField(v.Type(), v.Type().Field(j).Name, "the marshaler of the embedded "+embedded.Name+" leaves it out")
			}
		}

		if inner := reflect.Indirect(v.Field(i)); !embedded.IsExported() && depth < maxDepth {
			return checkPromotion(inner, depth+1)
		}
	}

	return nil
}
