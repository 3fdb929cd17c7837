package bitte

import (
	"encoding/json"
	"tool/cli"
)

#jobName:   string @tag(job)
#namespace: string @tag(namespace)

// cue -t namespace=NAMESPACE -t job=JOB render
command: render: display: cli.Print & {
	text: json.Indent(json.Marshal(rendered[#namespace][#jobName]), "", "  ")
}
