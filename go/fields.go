package tribunal

import (
	"reflect"
	"strings"
	"sync"
)

// A structField is a field of a struct, or of a struct that it embeds.
type structField struct {
	index        []int
	goName, name string
	// Whether the name is from a tag, and the tag's options.
	tagged, omitEmpty, quoted bool
	// Why JSON has no place for the field; empty if it has one.
	dropped string
}

// fieldCache maps a reflect.Type to its []structField.
var fieldCache sync.Map

// structFields returns all fields of a struct type, including those that encoding/json drops.
func structFields(t reflect.Type) []structField {
	if cached, ok := fieldCache.Load(t); ok {
		return cached.([]structField)
	}

	fields := flatten(t, nil, map[reflect.Type]bool{})

	var shadowed []int
	for i, field := range fields {
		for j, other := range fields {
			if i != j && field.dropped == "" && other.dropped == "" && field.name == other.name && !field.dominates(other) {
				shadowed = append(shadowed, i)
			}
		}
	}
	for _, i := range shadowed {
		fields[i].dropped = "another field has the same name"
	}

	fieldCache.Store(t, fields)
	return fields
}

// dominates reports whether this field gets a name that both have: the shallower one does, or else the only tagged one.
func (f structField) dominates(other structField) bool {
	if len(f.index) != len(other.index) {
		return len(f.index) < len(other.index)
	}
	return f.tagged && !other.tagged
}

// flatten lists the fields of t, with those of embedded structs in their place. The path and the enclosing types lead to t.
func flatten(t reflect.Type, path []int, enclosing map[reflect.Type]bool) []structField {
	enclosing[t] = true
	defer delete(enclosing, t)

	var fields []structField
	for i := 0; i < t.NumField(); i++ {
		declared := t.Field(i)
		target := declared.Type
		if target.Kind() == reflect.Pointer {
			target = target.Elem()
		}

		tag := declared.Tag.Get("json")
		name, options, _ := strings.Cut(tag, ",")
		field := structField{
			index:     append(path[:len(path):len(path)], i),
			goName:    declared.Name,
			name:      name,
			tagged:    name != "",
			omitEmpty: hasOption(options, "omitempty"),
			quoted:    hasOption(options, "string") && isScalar(target),
		}
		if !field.tagged {
			field.name = declared.Name
		}

		embedsStruct := declared.Anonymous && target.Kind() == reflect.Struct
		switch {
		case tag == "-":
			field.dropped = `it is tagged "-"`
		case embedsStruct && !field.tagged && enclosing[target]:
			field.dropped = "its fields have the names of those around it"
		case embedsStruct && !field.tagged:
			fields = append(fields, flatten(target, field.index, enclosing)...)
			continue
		case !embedsStruct && !declared.IsExported():
			field.dropped = "it is not exported"
		}
		fields = append(fields, field)
	}

	return fields
}

func hasOption(options, option string) bool { return strings.Contains(","+options+",", ","+option+",") }

// isScalar reports whether the tag option "string" applies to a type.
func isScalar(t reflect.Type) bool {
	zero := reflect.Zero(t)
	isNumber := zero.CanInt() || zero.CanUint() || zero.CanFloat()
	return (isNumber || t.Kind() == reflect.Bool || t.Kind() == reflect.String) && !isMarshaler(t)
}

// isEmpty reports whether the tag option "omitempty" leaves a value out.
func isEmpty(v reflect.Value) bool {
	switch v.Kind() {
	case reflect.Array, reflect.Map, reflect.Slice:
		return v.Len() == 0
	case reflect.Struct:
		return false
	}
	return v.IsZero()
}
