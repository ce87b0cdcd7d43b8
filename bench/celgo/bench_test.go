// Package celgo measures cel-go, as the Kubernetes API server uses it, on the expressions of tests/data/cel-bench.
//
//	go test -bench . -benchtime 500ms                    all columns, about a minute
//	go test -bench 'CEL/cost_on' -count 3                one column, the best of three
package celgo

import (
	"context"
	"encoding/json"
	"fmt"
	"math"
	"os"
	"syscall"
	"testing"

	"cel.dev/cel-go/cel"
	"cel.dev/cel-go/common/types"
	"cel.dev/cel-go/ext"
	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	kjson "k8s.io/apimachinery/pkg/util/json"
	"k8s.io/apimachinery/pkg/util/version"
	admissioncel "k8s.io/apiserver/pkg/admission/plugin/cel"
	"k8s.io/apiserver/pkg/cel/common"
	"k8s.io/apiserver/pkg/cel/environment"
	"k8s.io/apiserver/pkg/cel/library"
)

const corpus = "../../tests/data/cel-bench/"

type testCase struct {
	Name   string
	Object string // file name
	Expr   expression
}

// expression in the form that the API server's compiler takes.
type expression string

func (e expression) GetExpression() string    { return string(e) }
func (e expression) ReturnTypes() []*cel.Type { return []*cel.Type{cel.AnyType} }

type activation = map[string]any

// columns of the table. prepare does everything that is not timed and returns what is.
var columns = []struct {
	name    string
	prepare func(*testing.B, testCase) func()
}{
	{"cost on", func(b *testing.B, t testCase) func() {
		vars := activation{"object": dynamicObject(b, t.Object)}
		return evaluation(b, compileAdmission(b, t.Expr), func() activation { return vars })
	}},
	{"cost off", func(b *testing.B, t testCase) func() {
		vars := activation{"object": dynamicObject(b, t.Object)}
		return evaluation(b, compilePlain(b, t.Expr), func() activation { return vars })
	}},
	{"typed", func(b *testing.B, t testCase) func() { // a Go struct, wrapped anew as the API server does for each request
		object := typedObject(b, t.Object)
		return evaluation(b, compileAdmission(b, t.Expr), func() activation { return activation{"object": common.SchemalessTypedToVal(object)} })
	}},
	{"compile", func(b *testing.B, t testCase) func() {
		return func() { compileAdmission(b, t.Expr) }
	}},
}

var (
	admissionCompiler = admissioncel.NewCompiler(environment.MustBaseEnvSet(version.MajorMinor(1, 37)))
	plainEnv          = newPlainEnv()
)

// compileAdmission is the path of a ValidatingAdmissionPolicy: cost tracking, per-call cost limit, interrupt check.
func compileAdmission(b *testing.B, e expression) cel.Program {
	result := admissionCompiler.CompileCELExpression(e, admissioncel.OptionalVariableDeclarations{HasParams: true, HasAuthorizer: true}, environment.StoredExpressions)
	if result.Error != nil {
		b.Fatal(result.Error)
	}
	return result.Program
}

// newPlainEnv has the same libraries and constant folding, and none of the above.
func newPlainEnv() *cel.Env {
	env, err := cel.NewEnv(cel.HomogeneousAggregateLiterals(), cel.EagerlyValidateDeclarations(true), cel.DefaultUTCTimeZone(true),
		cel.CrossTypeNumericComparisons(true), cel.OptionalTypes(), ext.Strings(ext.StringsVersion(2)), ext.Sets(), ext.TwoVarComprehensions(),
		ext.Lists(ext.ListsVersion(3)), library.Lists(library.ListsVersion(1)), library.URLs(), library.Regex(), library.Authz(), library.AuthzSelectors(),
		library.Quantity(), library.IP(), library.CIDR(), library.Format(), library.SemverLib(library.SemverVersion(1)), cel.Variable("object", cel.DynType))
	if err != nil {
		panic(err)
	}
	return env
}

func compilePlain(b *testing.B, e expression) cel.Program {
	ast, issues := plainEnv.Compile(string(e))
	if issues.Err() != nil {
		b.Fatal(issues.Err())
	}
	program, err := plainEnv.Program(ast, cel.EvalOptions(cel.OptOptimize))
	if err != nil {
		b.Fatal(err)
	}
	return program
}

// evaluation checks the result once (each is true or a string) and returns the evaluation.
func evaluation(b *testing.B, program cel.Program, vars func() activation) func() {
	ctx := context.Background()
	if result, _, err := program.ContextEval(ctx, vars()); err != nil || result == types.False {
		b.Fatal(result, err)
	}
	return func() { program.ContextEval(ctx, vars()) }
}

// dynamicObject is a CEL value over JSON maps; integers are int64, as Kubernetes decodes them.
func dynamicObject(b *testing.B, file string) any {
	var v map[string]any
	if err := kjson.Unmarshal(read(b, file), &v); err != nil {
		b.Fatal(err)
	}
	return types.DefaultTypeAdapter.NativeToValue(v)
}

func typedObject(b *testing.B, file string) any {
	var v any = &corev1.Pod{}
	if file == "deployment.json" {
		v = &appsv1.Deployment{}
	}
	if err := json.Unmarshal(read(b, file), v); err != nil {
		b.Fatal(err)
	}
	return v
}

func read(b *testing.B, file string) []byte {
	data, err := os.ReadFile(corpus + file)
	if err != nil {
		b.Fatal(err)
	}
	return data
}

// cpuNanos is user and system time of the process, garbage collection included.
func cpuNanos() int64 {
	var r syscall.Rusage
	syscall.Getrusage(syscall.RUSAGE_SELF, &r)
	return r.Utime.Nano() + r.Stime.Nano()
}

// least CPU nanoseconds per operation by column and test, over all -count runs
var least = map[string]map[string]float64{}

func BenchmarkCEL(b *testing.B) {
	var file struct{ Tests []testCase }
	if err := json.Unmarshal(read(b, "expressions.json"), &file); err != nil {
		b.Fatal(err)
	}
	for _, column := range columns {
		if least[column.name] == nil {
			least[column.name] = map[string]float64{}
		}
		for _, t := range file.Tests {
			b.Run(column.name+"/"+t.Name, func(b *testing.B) {
				work := column.prepare(b, t)
				b.ReportAllocs()
				start := cpuNanos()
				for b.Loop() {
					work()
				}
				cpu := float64(cpuNanos()-start) / float64(b.N)
				b.ReportMetric(cpu, "cpu-ns/op")
				if old, seen := least[column.name][t.Name]; !seen || cpu < old {
					least[column.name][t.Name] = cpu
				}
			})
		}
	}
}

// TestMain prints the geometric means after the benchmark.
func TestMain(m *testing.M) {
	code := m.Run()
	for _, column := range columns {
		if n := len(least[column.name]); n > 0 {
			sum := 0.0
			for _, ns := range least[column.name] {
				sum += math.Log(ns)
			}
			fmt.Printf("%-9s geometric mean of %d: %.0f CPU ns\n", column.name, n, math.Exp(sum/float64(n)))
		}
	}
	os.Exit(code)
}
