package tribunal_test

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"math"
	"math/big"
	"math/rand"
	"net"
	"reflect"
	"strings"
	"testing"
	"time"

	tribunal "example.com/tribunal/go"
)

type (
	Inner struct{ X int }
	Other struct{ X int }
	inner struct{ Y int }

	private struct{ a int }
	partial struct{ A, b int }
	skipped struct {
		A int
		B int `json:"-"`
	}
	shadowing struct {
		Inner
		X int
	}
	ambiguous struct {
		Inner
		*Other
	}
	Chain struct {
		*Chain
		N int
	}
	Stamped struct {
		time.Time
		N int
	}
	stamped        Stamped
	wrapsStamped   struct{ Stamped }
	wrapsPrivately struct{ stamped }
	twoMarshalers  struct {
		time.Time
		*big.Int
	}

	// label and quotedLabel marshal themselves.
	label       struct{ text string }
	quotedLabel struct{ text string }
	// event has its own marshaler in the place of the embedded one.
	event struct {
		time.Time
		N int
	}
)

func (l label) MarshalText() ([]byte, error)        { return []byte(l.text), nil }
func (l *quotedLabel) MarshalJSON() ([]byte, error) { return json.Marshal(l.text) }
func (e event) MarshalJSON() ([]byte, error)        { return json.Marshal([]any{e.Time, e.N}) }

// wrappers put a value wherever one can be nested.
var wrappers = []func(any) any{
	func(v any) any { return v },
	func(v any) any { return &v },
	func(v any) any { return []any{0, v} },
	func(v any) any { return [1]any{v} },
	func(v any) any { return map[string]any{"k": v} },
	func(v any) any { return map[int]any{1: v} },
	func(v any) any { return struct{ V any }{v} },
	func(v any) any {
		typed := reflect.New(reflect.StructOf([]reflect.StructField{{Name: "V", Type: reflect.TypeOf(v)}})).Elem()
		typed.Field(0).Set(reflect.ValueOf(v))
		return typed.Interface()
	},
}

// recorded returns the JSON of a value in a history.
func recorded(value any) (string, error) {
	var recorder tribunal.Recorder
	recorder.Client().Call("write", nil, value)

	var out strings.Builder
	_, err := recorder.WriteTo(&out)

	_, rest, _ := strings.Cut(out.String(), `"value":`)
	return rest[:strings.LastIndex(rest, `,"start":`)], err
}

func lossyValues() []any {
	cyclic := []any{nil}
	cyclic[0] = cyclic
	instant := time.Unix(1, 0).UTC()

	return []any{
		private{1}, partial{1, 2}, skipped{1, 2}, errors.New("failed"),
		shadowing{Inner{1}, 2}, ambiguous{Inner: Inner{1}}, ambiguous{Other: &Other{1}}, Chain{&Chain{N: 1}, 2},
		Stamped{instant, 1}, wrapsStamped{Stamped{instant, 1}}, wrapsPrivately{stamped{instant, 1}},
		map[Stamped]int{{instant, 1}: 1}, twoMarshalers{instant, big.NewInt(1)},
		math.NaN(), math.Inf(1), float32(math.Inf(-1)), complex(1, 2), func() {}, make(chan int), cyclic,
		json.Number("0.10000000000000000001"), json.Number("1e-400"), json.Number("1e400"), json.Number("x"),
		json.RawMessage(`[9007199254740993.0]`), json.RawMessage(`{"a":1,"a":2}`), json.RawMessage(`"\ud800"`),
		json.RawMessage("\"\xff\""), json.RawMessage(`{`), quotedLabel{"\xff"},
		map[string]int{"\xff": 1}, map[label]int{{"\xff"}: 1}, map[any]int{1: 1, "1": 2},
		map[string]string{"bytes": "ff"}, json.RawMessage(`{"bytes":"\u0066f"}`),
	}
}

func TestLossyValuesAreRefusedAtAnyDepth(t *testing.T) {
	for i, value := range lossyValues() {
		for _, outer := range wrappers {
			for _, inner := range wrappers {
				if text, err := recorded(outer(inner(value))); err == nil {
					t.Fatalf("value %d, a %T, is recorded as %s", i, value, text)
				}
			}
		}
	}
}

func TestLossyValuesAreRefusedInAnyPlace(t *testing.T) {
	for i, value := range lossyValues() {
		for place, record := range map[string]func(*tribunal.Client){
			"key":    func(c *tribunal.Client) { c.Call("read", value) },
			"value":  func(c *tribunal.Client) { c.Call("cas", "x", 1, value) },
			"result": func(c *tribunal.Client) { c.Call("read", "x").Found(value, true) },
			"field":  func(c *tribunal.Client) { c.Call("read", "x", tribunal.Members{"replica": value}) },
		} {
			var recorder tribunal.Recorder
			record(recorder.Client())
			if _, err := recorder.WriteTo(io.Discard); err == nil {
				t.Errorf("value %d, a %T, is recorded as a %s", i, value, place)
			}
		}

		for _, operation := range []Operation{{Input: struct{ Value any }{value}}, {Input: kvInput{}, Output: value}} {
			if _, err := tribunal.Operations([]Operation{operation}, nil).WriteTo(io.Discard); err == nil {
				t.Errorf("value %d, a %T, is recorded by Operations", i, value)
			}
		}
	}
}

func TestWhatIsLeftOfARefusedHistoryCannotPass(t *testing.T) {
	needProgram(t)

	var stream, saved, operations bytes.Buffer
	recorder := tribunal.Recorder{Stream: &stream}
	client := recorder.Client()
	client.Call("write", "x", 1).Done(nil)
	client.Call("read", "x").Returns(1, nil)
	client.Call("read", "x").Returns(private{1}, nil)

	if report, _ := failure(t, &recorder); !strings.Contains(report, "field a of tribunal_test.private would be lost") {
		t.Errorf("%q", report)
	}

	recorder.WriteTo(&saved)
	tribunal.Operations([]Operation{
		{Input: kvInput{Op: 1, Value: "a"}, Output: kvOutput{}, Call: 1, Return: 2},
		{Input: kvInput{}, Output: kvOutput{"a"}, Call: 3, Return: 4},
		{Input: kvInput{}, Output: response{"b"}, Call: 5, Return: 6},
	}, nil).WriteTo(&operations)

	for _, history := range []*bytes.Buffer{&stream, &saved, &operations} {
		if results, err := tribunal.Results(strings.NewReader(history.String())); err == nil {
			t.Errorf("%+v for\n%s", results, history)
		}
	}
}

func TestStructsThatDifferOnlyInTypeAreRefused(t *testing.T) {
	for _, wrap := range wrappers {
		var recorder tribunal.Recorder
		client := recorder.Client()
		client.Call("enqueue", nil, wrap(Inner{1})).Done(nil)
		client.Call("enqueue", nil, wrap(&Inner{1})).Done(nil)
		client.Call("enqueue", nil, wrap(Other{2})).Done(nil)
		text(t, &recorder)

		client.Call("dequeue", nil).Returns(wrap(Other{1}), nil)
		if _, err := recorder.WriteTo(io.Discard); err == nil {
			t.Errorf("%#v is recorded", wrap(Other{1}))
		}
	}
}

// Specs and --initial rely on the field names.
func TestFaithfulValuesHaveTheFormOfEncodingJSON(t *testing.T) {
	instant := time.Unix(1, 2).UTC()

	for _, value := range []any{
		struct{}{}, partial{A: 1}, skipped{A: 1}, shadowing{X: 1}, Chain{N: 1}, Stamped{Time: instant}, event{instant, 1},
		instant, big.NewInt(7), net.IPv4(1, 2, 3, 4), label{"a"}, &quotedLabel{"a\ufffd"}, map[label]int{{"a"}: 1},
		0.1, float32(0.1), 1e21, 1e-7, json.Number("0.10"), [2]byte{1, 2}, map[string]string{"bytes": "00"},
		json.RawMessage(`{"b": [1.5, null, {}], "a": "<"}`),
		struct {
			inner
			*Other
			A int  `json:"a,omitempty"`
			B int  `json:"b,string"`
			C *int `json:",omitempty"`
			D int  `json:"-,"`
			E int  `json:"Y"`
		}{B: 1, D: 2, E: 3},
	} {
		for _, wrap := range wrappers {
			want, _ := json.Marshal(wrap(value))
			if got, err := recorded(wrap(value)); err != nil || got != string(want) {
				t.Errorf("%s is recorded as %s: %v", want, got, err)
			}
		}
	}
}

var leaves = [][]any{
	{"", "a", "\xff", "\xfe", "\ufffd", "a\xc3"},
	{[]byte(nil), []byte{}, []byte{0xff}, []byte{0xfe}},
	{int64(0), int64(1 << 53), int64(1<<53 + 1)},
	{uint64(0), uint64(math.MaxUint64), uint64(math.MaxUint64 - 1)},
	{0.0, 0.1, math.Nextafter(0.1, 1), float64(1 << 60), 1e300, math.NaN()},
	{*big.NewInt(1), *big.NewInt(2)},
	{label{"\xff"}, label{"\xfe"}},
	{private{0}, private{1}, private{2}},
	{shadowing{}, shadowing{X: 1}, shadowing{Inner: Inner{1}}},
}

// generator returns a source of random values of one random type.
func generator(random *rand.Rand, depth int) func() reflect.Value {
	if depth == 0 {
		row := leaves[random.Intn(len(leaves))]
		return func() reflect.Value { return reflect.ValueOf(row[random.Intn(len(row))]) }
	}

	first, second := generator(random, depth-1), generator(random, random.Intn(depth))
	switch random.Intn(3) {
	case 0:
		return func() reflect.Value {
			list := reflect.MakeSlice(reflect.SliceOf(first().Type()), 0, 0)
			for n := random.Intn(3); n > 0; n-- {
				list = reflect.Append(list, first())
			}
			return list
		}
	case 1:
		return func() reflect.Value {
			value := first()
			m := reflect.MakeMap(reflect.MapOf(reflect.TypeOf(""), value.Type()))
			m.SetMapIndex(reflect.ValueOf([]string{"a", "bytes", "\xff", "\xfe"}[random.Intn(4)]), value)
			return m
		}
	}

	tags := []reflect.StructTag{``, ``, `json:"-"`, `json:"A"`, `json:"B"`, `json:",string"`}
	t := reflect.StructOf([]reflect.StructField{
		{Name: "A", Type: first().Type(), Tag: tags[random.Intn(len(tags))]},
		{Name: "B", Type: second().Type(), Tag: tags[random.Intn(len(tags))]},
	})
	return func() reflect.Value {
		v := reflect.New(t).Elem()
		v.Field(0).Set(first())
		v.Field(1).Set(second())
		return v
	}
}

// The program decides what is equal, so this covers its reading, too.
func TestAReadPassesOnlyIfItEqualsTheWrite(t *testing.T) {
	needProgram(t)

	var histories bytes.Buffer
	var equal []bool
	for seed := int64(0); seed < 3000; seed++ {
		random := rand.New(rand.NewSource(seed))
		next := generator(random, random.Intn(4))
		written, read := next().Interface(), next().Interface()

		var recorder tribunal.Recorder
		client := recorder.Client()
		client.Call("write", "x", written).Done(nil)
		client.Call("read", "x").Returns(read, nil)

		var history bytes.Buffer
		if _, err := recorder.WriteTo(&history); err == nil {
			fmt.Fprintf(&histories, `{"history":"seed %d"}`+"\n%s", seed, &history)
			equal = append(equal, reflect.DeepEqual(written, read))
		}
	}

	results, err := tribunal.Results(&histories, "--spec=register", "--threads=1")
	if err != nil || len(results) != len(equal) || len(equal) < 1000 {
		t.Fatalf("%d results of %d: %v", len(results), len(equal), err)
	}
	for i, result := range results {
		if want := map[bool]string{true: "consistent", false: "violated"}[equal[i]]; result.Verdict != want {
			t.Errorf("%s: %s, not %s", result.History, result.Verdict, want)
		}
	}
}

func TestLargeFloatsAreExact(t *testing.T) {
	for exponent := 0; exponent < 64; exponent++ {
		integer := uint64(1) << exponent
		for _, float := range []any{float64(integer), float32(integer)} {
			if text, err := recorded(float); err != nil || text != fmt.Sprint(integer) {
				t.Errorf("%T(%d) is recorded as %s: %v", float, integer, text, err)
			}
		}
	}
}
