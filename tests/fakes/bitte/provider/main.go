// A provider that plays AWS for terraform and tofu: each thing that it makes is a file in CLOUD_FOLDER/things. It has the
// types and attributes that the workspaces of ../repository use, and none of the real provider's code.
package main

import (
	"crypto/rand"
	"crypto/rsa"
	"crypto/x509"
	"encoding/base64"
	"encoding/json"
	"encoding/pem"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strconv"
	"strings"

	"github.com/hashicorp/terraform-plugin-sdk/helper/schema"
	"github.com/hashicorp/terraform-plugin-sdk/plugin"
	"github.com/hashicorp/terraform-plugin-sdk/terraform"
	"golang.org/x/crypto/ssh"
)

type kind struct {
	prefix string // of its ids
	given  string // attributes, as schemaOf reads them
	found  string // attributes that are known once it is there
	unique string // no two have this attribute in common
}

var kinds = map[string]kind{
	"aws_autoscaling_group": {"asg-", "name! launch_configuration launch_template{id,name,version} min_size max_size " +
		"desired_capacity vpc_zone_identifier[] tags", "arn", "name"},
	"aws_iam_group": {"group-", "name!", "arn", "name"},
	"aws_instance": {"i-", "ami! instance_type user_data! key_name! private_ip! availability_zone! monitoring ebs_optimized " +
		"root_block_device{volume_type,volume_size,delete_on_termination} tags", "arn public_ip", ""},
	"aws_key_pair": {"key-", "key_name! public_key!", "arn", "key_name"},
	"aws_launch_configuration": {"lc-", "name!? name_prefix! image_id! instance_type! key_name! user_data! " +
		"iam_instance_profile! security_groups[]! placement_tenancy! associate_public_ip_address! ebs_optimized! " +
		"root_block_device{volume_type,volume_size,delete_on_termination}! " +
		"ebs_block_device{device_name,volume_type,volume_size,delete_on_termination}!", "arn", "name"},
	"aws_launch_template": {"lt-", "name!? name_prefix! image_id instance_type key_name user_data vpc_security_group_ids[] " +
		"iam_instance_profile{name,arn} placement{tenancy} ebs_optimized " +
		"network_interfaces{associate_public_ip_address,delete_on_termination,security_groups[]} " +
		"block_device_mappings{device_name,ebs{volume_type,volume_size,delete_on_termination}} tags", "arn latest_version", "name"},
	"aws_subnet": {"subnet-", "vpc_id! cidr_block! availability_zone!? tags", "arn", ""},
	"aws_vpc":    {"vpc-", "cidr_block! tags", "arn", ""},
	"aws_vpc_peering_connection": {"pcx-", "vpc_id! peer_vpc_id! peer_region! tags",
		"accept_status", ""},
	"aws_vpc_peering_connection_accepter": {"accepted-", "vpc_peering_connection_id!", "", ""},
	"aws_vpc_peering_connection_options":  {"options-", "vpc_peering_connection_id!", "", ""},
	"consul_intention":                    {"intention-", "source_name! destination_name! action", "", ""},
	"tls_private_key":                     {"tls-", "algorithm! rsa_bits!", "private_key_pem public_key_openssh", ""},
	"vault_github_auth_backend":           {"auth-", "path! organization", "", "path"},
}

type thing struct {
	Type       string                 `json:"type"`
	ID         string                 `json:"id"`
	Attributes map[string]interface{} `json:"attributes"`
}

var folder = os.Getenv("CLOUD_FOLDER")

func fileOf(id string) string { return filepath.Join(folder, "things", id+".json") }

func readThing(path string) (thing, error) {
	var found thing
	text, err := os.ReadFile(path)
	if err == nil {
		err = json.Unmarshal(text, &found)
	}
	return found, err
}

// writeThing replaces the file at once: others read it at any time.
func writeThing(made thing) error {
	text, err := json.MarshalIndent(made, "", "  ")
	if err != nil {
		return err
	}
	path := fileOf(made.ID)
	if err := os.MkdirAll(filepath.Dir(path), 0o755); err != nil {
		return err
	}
	if err := os.WriteFile(path+".new", append(text, '\n'), 0o600); err != nil {
		return err
	}
	return os.Rename(path+".new", path)
}

func thingsOf(name string) ([]thing, error) {
	paths, err := filepath.Glob(fileOf("*"))
	var all []thing
	for _, path := range paths {
		found, problem := readThing(path)
		if problem == nil && found.Type == name {
			all = append(all, found)
		} else if problem != nil && !errors.Is(problem, os.ErrNotExist) {
			err = problem
		}
	}
	return all, err
}

// told is what the test says in CLOUD_FOLDER/told.json.
type told struct {
	Refuses map[string]string `json:"refuses"`
	Taints  map[string]string `json:"taints"`
}

func readTold() (told, error) {
	var says told
	text, err := os.ReadFile(filepath.Join(folder, "told.json"))
	if err == nil {
		err = json.Unmarshal(text, &says)
	}
	if err != nil && !errors.Is(err, os.ErrNotExist) {
		return says, fmt.Errorf("told.json: %w", err)
	}
	return says, nil
}

// finishCreation simulates the requests after the one that creates a resource. Their failure taints it.
func finishCreation(d *schema.ResourceData) error {
	says, err := readTold()
	if reason, is := says.Taints[calledBy(d)]; is {
		return errors.New(reason)
	}
	return err
}

func calledBy(d *schema.ResourceData) string {
	if tags, has := d.GetOk("tags"); has {
		if name, is := tags.(map[string]interface{})["Name"].(string); is {
			return name
		}
	}
	for _, attribute := range []string{"name", "key_name"} {
		if name, has := d.GetOk(attribute); has {
			return name.(string)
		}
	}
	return ""
}

// note adds a line to CLOUD_FOLDER/history, for tests.
func note(verb, name string, d *schema.ResourceData) error {
	file, err := os.OpenFile(filepath.Join(folder, "history"), os.O_APPEND|os.O_CREATE|os.O_WRONLY, 0o644)
	if err != nil {
		return err
	}
	defer file.Close()
	_, err = fmt.Fprintf(file, "%s %s %s %s\n", verb, name, calledBy(d), d.Id())
	return err
}

func refuse(name string, its kind, d *schema.ResourceData) error {
	says, err := readTold()
	if err != nil {
		return err
	}
	for _, key := range []string{name, calledBy(d)} {
		if reason, is := says.Refuses[key]; is {
			return errors.New(reason)
		}
	}
	if name == "consul_intention" && os.Getenv("CONSUL_HTTP_TOKEN") == "" {
		return errors.New("Unexpected response code: 403 (Permission denied)")
	}
	// Options that do not wait for the accepter always lose the race.
	if name == "aws_vpc_peering_connection_options" && !strings.HasPrefix(d.Get("vpc_peering_connection_id").(string), "accepted-") {
		return errors.New("OperationNotPermitted: the peering is not active")
	}
	if name == "aws_launch_template" {
		if _, err := base64.StdEncoding.DecodeString(d.Get("user_data").(string)); err != nil {
			return errors.New("InvalidUserData.Malformed: Invalid BASE64 encoding of user data.")
		}
	}
	if name == "aws_autoscaling_group" && (d.Get("launch_configuration") == "") == (d.Get("launch_template.#") == 0) {
		return errors.New("One of `launch_configuration`, `launch_template`, or `mixed_instances_policy` must be set")
	}
	if its.unique == "" {
		return nil
	}
	all, err := thingsOf(name)
	for _, other := range all {
		if value := d.Get(its.unique); value != "" && other.Attributes[its.unique] == value {
			return fmt.Errorf("EntityAlreadyExists: %s with %s %v already exists.", name, its.unique, value)
		}
	}
	return err
}

// found returns what only AWS knows about a new thing.
func found(name string, its kind, d *schema.ResourceData) (map[string]string, error) {
	arn := "arn:aws:ec2:eu-central-1:123456789012:" + strings.TrimPrefix(name, "aws_") + "/" + d.Id()
	switch name {
	case "aws_instance":
		network, err := os.ReadFile(filepath.Join(folder, "network"))
		parts := strings.Split(d.Get("private_ip").(string), ".")
		if err == nil && len(parts) != 4 {
			err = fmt.Errorf("InvalidAddress: %v", d.Get("private_ip"))
		}
		if err != nil {
			return nil, err
		}
		public := strings.Join([]string{strings.TrimSpace(string(network)), parts[2], parts[3]}, ".")
		return map[string]string{"arn": arn, "public_ip": public}, nil
	case "tls_private_key":
		return newKey(d.Get("rsa_bits").(string))
	}
	values := map[string]string{}
	if name == "aws_subnet" && d.Get("availability_zone") == "" {
		values["availability_zone"] = "eu-central-1a" // AWS may choose the same for all
	} else if prefix, has := d.GetOk("name_prefix"); has {
		values["name"] = prefix.(string) + d.Id()
	}
	for _, attribute := range strings.Fields(its.found) {
		values[attribute] = map[string]string{"arn": arn, "latest_version": "1", "accept_status": "active"}[attribute]
	}
	return values, nil
}

func newKey(size string) (map[string]string, error) {
	bits, err := strconv.Atoi(size)
	if err != nil {
		return nil, err
	}
	key, err := rsa.GenerateKey(rand.Reader, bits)
	if err != nil {
		return nil, err
	}
	public, err := ssh.NewPublicKey(&key.PublicKey)
	if err != nil {
		return nil, err
	}
	private := pem.EncodeToMemory(&pem.Block{Type: "RSA PRIVATE KEY", Bytes: x509.MarshalPKCS1PrivateKey(key)})
	return map[string]string{"private_key_pem": string(private), "public_key_openssh": string(ssh.MarshalAuthorizedKey(public))}, nil
}

// split returns the words of a text; what stands in braces is a part of one.
func split(text string) []string {
	depth, start := 0, 0
	var words []string
	for index, letter := range text + " " {
		switch {
		case letter == '{':
			depth++
		case letter == '}':
			depth--
		case depth == 0 && (letter == ' ' || letter == ','):
			words = append(words, text[start:index])
			start = index + 1
		}
	}
	return words
}

// schemaOf reads attributes: "text list[] block{text,text}". One with "!" cannot be changed later, the thing is made anew;
// one with "?" AWS chooses if nobody says it.
func schemaOf(text string, isFixed bool) map[string]*schema.Schema {
	all := map[string]*schema.Schema{}
	for _, word := range split(text) {
		name := strings.TrimRight(word, "!?")
		marks := word[len(name):]
		attribute := &schema.Schema{Type: schema.TypeString, Optional: true, Computed: strings.Contains(marks, "?"),
			ForceNew: isFixed || strings.Contains(marks, "!")}
		if start := strings.Index(name, "{"); start > 0 {
			inner := schemaOf(name[start+1:len(name)-1], attribute.ForceNew)
			name = name[:start]
			attribute.Type, attribute.Elem = schema.TypeList, &schema.Resource{Schema: inner}
		} else if strings.HasSuffix(name, "[]") {
			name = strings.TrimSuffix(name, "[]")
			attribute.Type, attribute.Elem = schema.TypeList, &schema.Schema{Type: schema.TypeString}
		} else if name == "tags" {
			attribute.Type, attribute.Elem = schema.TypeMap, &schema.Schema{Type: schema.TypeString}
		}
		all[name] = attribute
	}
	return all
}

func attributesOf(its kind) map[string]*schema.Schema {
	all := schemaOf(its.given, false)
	for _, name := range strings.Fields(its.found) {
		all[name] = &schema.Schema{Type: schema.TypeString, Computed: true, Sensitive: name == "private_key_pem"}
	}
	return all
}

func resource(name string, its kind) *schema.Resource {
	attributes := attributesOf(its)
	keep := func(d *schema.ResourceData) error {
		values := map[string]interface{}{}
		for attribute := range attributes {
			if !attributes[attribute].Sensitive {
				values[attribute] = d.Get(attribute)
			}
		}
		return writeThing(thing{name, d.Id(), values})
	}
	made := &schema.Resource{Schema: attributes}
	made.Create = func(d *schema.ResourceData, _ interface{}) error {
		if err := refuse(name, its, d); err != nil {
			return fmt.Errorf("Error creating %s: %w", name, err)
		}
		number := make([]byte, 8)
		if _, err := rand.Read(number); err != nil {
			return err
		}
		id := fmt.Sprintf("%s%x", its.prefix, number)
		d.SetId(id)
		values, err := found(name, its, d)
		if err != nil {
			d.SetId("")
			return err
		}
		for attribute, value := range values {
			if err := d.Set(attribute, value); err != nil {
				return err
			}
		}
		if err := keep(d); err != nil {
			return err
		}
		if err := note("made", name, d); err != nil {
			return err
		}
		return finishCreation(d)
	}
	made.Read = func(d *schema.ResourceData, _ interface{}) error {
		now, err := readThing(fileOf(d.Id()))
		if errors.Is(err, os.ErrNotExist) {
			d.SetId("")
			return nil
		}
		for attribute, value := range now.Attributes {
			if problem := d.Set(attribute, value); problem != nil {
				return problem
			}
		}
		return err
	}
	for _, attribute := range attributes {
		if attribute.Optional && !attribute.ForceNew {
			made.Update = func(d *schema.ResourceData, _ interface{}) error { return keep(d) }
		}
	}
	made.Delete = func(d *schema.ResourceData, _ interface{}) error {
		if err := os.Remove(fileOf(d.Id())); err != nil && !errors.Is(err, os.ErrNotExist) {
			return err
		}
		return note("destroyed", name, d)
	}
	return made
}

// dataSource finds the one thing whose tags are as the filter says.
func dataSource(name string, its kind) *schema.Resource {
	attributes := map[string]*schema.Schema{"filter": {
		Type: schema.TypeList, Required: true,
		Elem: &schema.Resource{Schema: map[string]*schema.Schema{
			"name":   {Type: schema.TypeString, Required: true},
			"values": {Type: schema.TypeList, Required: true, Elem: &schema.Schema{Type: schema.TypeString}},
		}},
	}}
	for attribute, its := range attributesOf(its) {
		attributes[attribute] = &schema.Schema{Type: its.Type, Elem: its.Elem, Computed: true}
	}
	read := func(d *schema.ResourceData, _ interface{}) error {
		all, err := thingsOf(name)
		if err != nil {
			return err
		}
		var matching []thing
		for _, one := range all {
			if matches(one, d.Get("filter").([]interface{})) {
				matching = append(matching, one)
			}
		}
		if len(matching) != 1 {
			return fmt.Errorf("Your query of %s returned %d results, and must return one. "+
				"Please change your search criteria and try again.", name, len(matching))
		}
		for attribute, value := range matching[0].Attributes {
			if err := d.Set(attribute, value); err != nil {
				return err
			}
		}
		d.SetId(matching[0].ID)
		return nil
	}
	return &schema.Resource{Schema: attributes, Read: read}
}

func matches(one thing, filters []interface{}) bool {
	tags, _ := one.Attributes["tags"].(map[string]interface{})
	for _, each := range filters {
		filter := each.(map[string]interface{})
		is := false
		for _, value := range filter["values"].([]interface{}) {
			is = is || tags[strings.TrimPrefix(filter["name"].(string), "tag:")] == value
		}
		if !is {
			return false
		}
	}
	return true
}

func provider() terraform.ResourceProvider {
	all := &schema.Provider{
		Schema:         map[string]*schema.Schema{"region": {Type: schema.TypeString, Optional: true}},
		ResourcesMap:   map[string]*schema.Resource{},
		DataSourcesMap: map[string]*schema.Resource{},
	}
	for name, its := range kinds {
		all.ResourcesMap[name] = resource(name, its)
		if strings.Contains(its.given, "tags") {
			all.DataSourcesMap[name] = dataSource(name, its)
		}
	}
	return all
}

func main() {
	if folder == "" {
		fmt.Fprintln(os.Stderr, "CLOUD_FOLDER is not set: the terraform that tests/fakes/bitte/cloud.sh makes sets it")
		os.Exit(1)
	}
	plugin.Serve(&plugin.ServeOpts{ProviderFunc: provider})
}
